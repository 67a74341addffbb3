//go:build linux

package main

import (
	"cmp"
	"errors"

	"github.com/ebitengine/purego"

	"xinqiao/crypto/internal/sdf/wire"
)

// sm4CBC is SGD_SM4_CBC. Some libraries are built without ECB.
const sm4CBC = 0x00000402

// library is a loaded SDF library with one session.
type library struct {
	handle, device, session uintptr
	deviceOpen, sessionOpen bool
	unlocked                []uint32 // key indexes with an access right
	key                     uintptr  // handle of the imported session key
}

// invoke looks up a function with the signature F and passes it to call.
func invoke[F any](l *library, name string, call func(F) uint32) (code uint32, err error) {
	address, err := purego.Dlsym(l.handle, name)
	if err != nil {
		return 0, errors.New("the library does not export this function")
	}
	var fn F
	purego.RegisterFunc(&fn, address)
	return call(fn), nil
}

func (l *library) call(q wire.Request) (r wire.Response, err error) {
	in, out := make([]byte, wire.BufferSize), make([]byte, wire.BufferSize)
	defer clear(in)
	defer clear(q.Input)
	size, outSize := uint32(copy(in, q.Input)), uint32(len(out))
	switch q.Function {
	case wire.Load:
		l.handle, err = purego.Dlopen(string(q.Input), purego.RTLD_NOW|purego.RTLD_LOCAL)
	case wire.OpenDevice:
		r.Code, err = invoke(l, q.Function, func(fn func(*uintptr) uint32) uint32 { return fn(&l.device) })
		l.deviceOpen = err == nil && r.Code == 0
	case wire.OpenSession:
		r.Code, err = invoke(l, q.Function, func(fn func(uintptr, *uintptr) uint32) uint32 {
			return fn(l.device, &l.session)
		})
		l.sessionOpen = err == nil && r.Code == 0
	case wire.GetDeviceInfo:
		r.Code, err = invoke(l, q.Function, func(fn func(uintptr, *byte) uint32) uint32 {
			return fn(l.session, &out[0])
		})
	case wire.ExportSignKey, wire.ExportEncKey:
		r.Code, err = invoke(l, q.Function, func(fn func(uintptr, uint32, *byte) uint32) uint32 {
			return fn(l.session, q.Index, &out[0])
		})
	case wire.GetAccessRight:
		r.Code, err = invoke(l, q.Function, func(fn func(uintptr, uint32, *byte, uint32) uint32) uint32 {
			return fn(l.session, q.Index, &in[0], size)
		})
		if err == nil && r.Code == 0 {
			l.unlocked = append(l.unlocked, q.Index)
		}
	case wire.Sign:
		r.Code, err = invoke(l, q.Function, func(fn func(uintptr, uint32, *byte, uint32, *byte) uint32) uint32 {
			return fn(l.session, q.Index, &in[0], size, &out[0])
		})
	case wire.Decrypt:
		r.Code, err = l.decrypt(q, &in[0], &out[0], &outSize)
	case wire.ImportKey:
		r.Code, err = invoke(l, q.Function, func(fn func(uintptr, uint32, *byte, *uintptr) uint32) uint32 {
			return fn(l.session, q.Index, &in[0], &l.key)
		})
	case wire.Encrypt:
		iv := make([]byte, wire.BufferSize)
		r.Code, err = invoke(l, q.Function, func(fn func(uintptr, uintptr, uint32, *byte, *byte, uint32, *byte,
			*uint32) uint32) uint32 {
			return fn(l.session, l.key, sm4CBC, &iv[0], &in[0], size, &out[0], &outSize)
		})
	case wire.DestroyKey:
		r.Code, err = invoke(l, q.Function, func(fn func(uintptr, uintptr) uint32) uint32 {
			return fn(l.session, l.key)
		})
	default:
		err = errors.New("xinqiao-sdf does not know this function; install it from the same release as xinqiao")
	}
	r.Output = out[:min(outSize, wire.BufferSize)]
	return r, err
}

func (l *library) decrypt(q wire.Request, in, out *byte, outSize *uint32) (uint32, error) {
	if q.Variant == wire.IndexOnly {
		return invoke(l, q.Function, func(fn func(uintptr, uint32, *byte, *byte, *uint32) uint32) uint32 {
			return fn(l.session, q.Index, in, out, outSize)
		})
	}
	algorithm := cmp.Or(q.Algorithm, wire.DefaultAlgorithm)
	return invoke(l, q.Function, func(fn func(uintptr, uint32, uint32, *byte, *byte, *uint32) uint32) uint32 {
		if q.Variant == wire.AlgorithmIndex {
			return fn(l.session, algorithm, q.Index, in, out, outSize)
		}
		return fn(l.session, q.Index, algorithm, in, out, outSize)
	})
}

// close frees the device's resources. It ignores errors, because the process ends next.
func (l *library) close() {
	for _, index := range l.unlocked {
		_, _ = invoke(l, wire.ReleaseAccessRight, func(fn func(uintptr, uint32) uint32) uint32 {
			return fn(l.session, index)
		})
	}
	if l.sessionOpen {
		_, _ = invoke(l, wire.CloseSession, func(fn func(uintptr) uint32) uint32 { return fn(l.session) })
	}
	if l.deviceOpen {
		_, _ = invoke(l, wire.CloseDevice, func(fn func(uintptr) uint32) uint32 { return fn(l.device) })
	}
}
