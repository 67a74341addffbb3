package assemble

import "xinqiao/exchange/internal/admin"

// NewReadable wires the verification of annotated and readable copies. Base.Service makes them during a download.
func NewReadable(b Base) Part {
	return Part{Mount: func(f *Frontends) {
		admin.CheckCopy().Handle(f.Admin, caughtUp(b, anyCaller(b.Service.CheckCopy)))
		admin.CheckReadable().Handle(f.Admin, caughtUp(b, anyCaller(b.Service.CheckReadable)))
	}}
}
