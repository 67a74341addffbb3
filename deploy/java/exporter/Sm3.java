package xinqiao.exporter;

import static java.lang.Integer.rotateLeft;

import java.nio.ByteBuffer;

/** SM3 (GB/T 32905), which the JDK lacks. The node recomputes every hash with its own library. */
final class Sm3 {
    private final int[] state = {
        0x7380166f, 0x4914b2b9, 0x172442d7, 0xda8a0600, 0xa96f30bc, 0x163138aa, 0xe38dee4d, 0xb0fb0e4e};
    private final int[] w = new int[68];
    private long length;

    void update(byte... bytes) {
        for (byte b : bytes) {
            int word = (int) (length & 63) >> 2;
            w[word] = w[word] << 8 | b & 0xff;
            length++;
            if ((length & 63) == 0) {
                compress();
            }
        }
    }

    /** Returns the hash in hexadecimal. */
    String finish() {
        byte[] bits = ByteBuffer.allocate(8).putLong(8 * length).array();
        update((byte) 0x80);
        update(new byte[(int) (56 - length & 63)]);
        update(bits);
        StringBuilder hex = new StringBuilder();
        for (int word : state) {
            hex.append(String.format("%08x", word));
        }
        return hex.toString();
    }

    private void compress() {
        for (int j = 16; j < w.length; j++) {
            int x = w[j - 16] ^ w[j - 9] ^ rotateLeft(w[j - 3], 15);
            w[j] = x ^ rotateLeft(x, 15) ^ rotateLeft(x, 23) ^ rotateLeft(w[j - 13], 7) ^ w[j - 6];
        }
        int[] v = state.clone(); // the registers A to H
        for (int j = 0; j < 64; j++) {
            int ss1 = rotateLeft(rotateLeft(v[0], 12) + v[4] + rotateLeft(j < 16 ? 0x79cc4519 : 0x7a879d8a, j), 7);
            int ff = j < 16 ? v[0] ^ v[1] ^ v[2] : v[0] & v[1] | v[0] & v[2] | v[1] & v[2];
            int gg = j < 16 ? v[4] ^ v[5] ^ v[6] : v[4] & v[5] | ~v[4] & v[6];
            int tt1 = ff + v[3] + (ss1 ^ rotateLeft(v[0], 12)) + (w[j] ^ w[j + 4]);
            int tt2 = gg + v[7] + ss1 + w[j];
            v[3] = v[2];
            v[2] = rotateLeft(v[1], 9);
            v[1] = v[0];
            v[0] = tt1;
            v[7] = v[6];
            v[6] = rotateLeft(v[5], 19);
            v[5] = v[4];
            v[4] = tt2 ^ rotateLeft(tt2, 9) ^ rotateLeft(tt2, 17);
        }
        for (int i = 0; i < state.length; i++) {
            state[i] ^= v[i];
        }
    }
}
