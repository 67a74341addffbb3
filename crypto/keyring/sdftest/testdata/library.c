// An SDF library for tests. Like that of a network device, it forwards each call: to the Unix socket "socket" in the
// working directory, where package sdftest answers.
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/un.h>
#include <unistd.h>

typedef unsigned char u8;
typedef unsigned int u32;

typedef struct { u8 vendor[40], model[16], serial[16]; u32 versions[2], abilities[4], storage; } device_info;
typedef struct { u32 bits; u8 x[64], y[64]; } public_key;
typedef struct { u8 r[64], s[64]; } signature;
typedef struct { u8 x[64], y[64], hash[32]; u32 size; u8 data[1]; } cipher;

// A request has the function's name and the key index, a response the return code. Both have the size of their data.
typedef struct { char function[40]; u32 number, size; u8 data[256]; } message;

enum { COMMFAIL = 0x01000003, OPENDEVICE = 0x01000005, ALGNOTSUPPORT = 0x01000009, INARGERR = 0x0100001D, CRASH = 1 };

static int device;

static u32 call(void *session, const char *function, u32 index, const u8 *data, u32 size, message *m) {
	*m = (message){.number = index, .size = size};
	if (size > sizeof m->data) return INARGERR;
	strcpy(m->function, function);
	if (size) memcpy(m->data, data, size);
	int fd = *(int *)session;
	if (send(fd, m, sizeof *m, MSG_NOSIGNAL) != sizeof *m || recv(fd, m, sizeof *m, MSG_WAITALL) != sizeof *m)
		return COMMFAIL;
	if (m->number == CRASH) abort();
	return m->number;
}

static void put_fields(u8 *first, u8 *second, const u8 *data) {
	memset(first, 0, 32), memcpy(first + 32, data, 32);
	memset(second, 0, 32), memcpy(second + 32, data + 32, 32);
}

u32 SDF_OpenDevice(void **handle) {
	struct sockaddr_un address = {AF_UNIX, "socket"};
	device = socket(AF_UNIX, SOCK_STREAM, 0);
	if (connect(device, (struct sockaddr *)&address, sizeof address)) return OPENDEVICE;
	*handle = &device;
	message m;
	return call(&device, __func__, 0, NULL, 0, &m);
}

u32 SDF_CloseDevice(void *handle) { return close(*(int *)handle); }
u32 SDF_OpenSession(void *handle, void **session) { *session = handle; return 0; }
u32 SDF_CloseSession(void *session) { return session ? 0 : INARGERR; }

u32 SDF_GetDeviceInfo(void *session, device_info *info) {
	*info = (device_info){.vendor = "Xinqiao", .model = "test device", .serial = "0001"};
	return session ? 0 : INARGERR;
}

u32 SDF_GetPrivateKeyAccessRight(void *session, u32 index, u8 *pin, u32 size) {
	message m;
	return call(session, __func__, index, pin, size, &m);
}

static u32 export_key(void *session, const char *function, u32 index, public_key *key) {
	message m;
	u32 code = call(session, function, index, NULL, 0, &m);
	key->bits = 256;
	put_fields(key->x, key->y, m.data);
	return code;
}

u32 SDF_ExportSignPublicKey_ECC(void *s, u32 index, public_key *key) { return export_key(s, __func__, index, key); }
u32 SDF_ExportEncPublicKey_ECC(void *s, u32 index, public_key *key) { return export_key(s, __func__, index, key); }

u32 SDF_InternalSign_ECC(void *session, u32 index, u8 *digest, u32 size, signature *out) {
	message m;
	u32 code = call(session, __func__, index, digest, size, &m);
	put_fields(out->r, out->s, m.data);
	return code;
}

static u32 decrypt(void *session, const char *function, u32 index, cipher *in, u8 *out, u32 *size) {
	u8 data[256];
	if (in->size > 136) return INARGERR;
	memcpy(data, in->x + 32, 32), memcpy(data + 32, in->y + 32, 32), memcpy(data + 64, in->hash, 32);
	memcpy(data + 96, in->data, in->size);
	message m;
	u32 code = call(session, function, index, data, 96 + in->size, &m);
	if (code == 0) memcpy(out, m.data, *size = m.size);
	return code;
}

#if defined(VARIANT_index)
u32 SDF_InternalDecrypt_ECC(void *session, u32 index, cipher *in, u8 *out, u32 *size) {
	return decrypt(session, __func__, index, in, out, size);
}
#elif defined(VARIANT_algorithm_index)
u32 SDF_InternalDecrypt_ECC(void *session, u32 algorithm, u32 index, cipher *in, u8 *out, u32 *size) {
	return algorithm == 0x00020800 ? decrypt(session, __func__, index, in, out, size) : ALGNOTSUPPORT;
}
#elif !defined(VARIANT_absent)
u32 SDF_InternalDecrypt_ECC(void *session, u32 index, u32 algorithm, cipher *in, u8 *out, u32 *size) {
	if (algorithm != (index == 4 ? 0x00020400 : 0x00020800)) return ALGNOTSUPPORT; // vendors differ
	return decrypt(session, __func__, index, in, out, size);
}
#endif

// There is room for one session key, so that a handle which is not destroyed shows.
static u8 session_key[16];
static u32 session_key_size;

u32 SDF_ImportKeyWithISK_ECC(void *session, u32 index, cipher *in, void **key) {
	if (in->size != sizeof session_key || session_key_size) return INARGERR;
	*key = session_key;
	return decrypt(session, __func__, index, in, session_key, &session_key_size);
}

u32 SDF_DestroyKey(void *session, void *key) {
	session_key_size = 0;
	return session && key == session_key ? 0 : INARGERR;
}

// SDF_Encrypt encrypts one block in CBC mode.
u32 SDF_Encrypt(void *session, void *key, u32 algorithm, u8 *iv, u8 *in, u32 size, u8 *out, u32 *out_size) {
	if (algorithm != 0x00000402) return ALGNOTSUPPORT;
	if (key != session_key || !session_key_size || size != 16) return INARGERR;
	u8 data[32];
	memcpy(data, key, 16);
	for (int i = 0; i < 16; i++) data[16 + i] = in[i] ^ iv[i];
	message m;
	u32 code = call(session, __func__, 0, data, sizeof data, &m);
	if (code == 0) memcpy(out, m.data, *out_size = m.size);
	return code;
}
