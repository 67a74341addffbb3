package xinqiao.client;

import static java.nio.charset.StandardCharsets.UTF_16;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.bouncycastle.crypto.digests.SM3Digest;
import org.bouncycastle.crypto.signers.DSAEncoding;
import org.bouncycastle.crypto.signers.SM2Signer;

/** SM3, and the encodings of keys. No JCA provider is registered. */
final class Sm {
    private Sm() {}

    static byte[] hash(byte[]... parts) {
        SM3Digest digest = new SM3Digest();
        for (byte[] part : parts) {
            digest.update(part, 0, part.length);
        }
        byte[] sum = new byte[digest.getDigestSize()];
        digest.doFinal(sum, 0);
        return sum;
    }

    /** Fails early if Bouncy Castle is too old for {@link Sm2}, as an application server's own copy may be. */
    static void requireSm2() {
        try {
            String signers = "org.bouncycastle.crypto.signers.";
            Class.forName(signers + "SM2Signer").getConstructor(Class.forName(signers + "DSAEncoding"));
        } catch (ReflectiveOperationException | LinkageError | SecurityException e) {
            throw tooOld(e);
        }
    }

    /** A client with a token needs only this. */
    static void requireSm3() {
        try {
            hash();
        } catch (LinkageError e) {
            throw tooOld(e);
        }
    }

    private static XinqiaoException tooOld(Throwable cause) {
        return new XinqiaoException("Bouncy Castle (bcprov) 1.61 or later is required, ahead of any older copy on the "
                + "class path; in use: " + Sm.class.getResource("/org/bouncycastle/crypto/Digest.class"), null, cause);
    }

    static String base64(byte[] bytes) { return Base64.getEncoder().encodeToString(bytes); }

    /** Returns the PEM blocks of one type: at least one. */
    static List<byte[]> readPem(Path file, String type) throws IOException {
        List<byte[]> blocks = new ArrayList<>();
        Matcher block = Pattern.compile("-----BEGIN " + type + "-----([^-]+)-----END").matcher(readText(file));
        while (block.find()) {
            blocks.add(Base64.getMimeDecoder().decode(block.group(1)));
        }
        if (blocks.isEmpty()) {
            throw new IOException(file + " has no PEM block that starts with BEGIN " + type);
        }
        return blocks;
    }

    /** Reads UTF-8, or the UTF-16 that Windows PowerShell writes. */
    static String readText(Path file) throws IOException {
        byte[] bytes = Files.readAllBytes(file);
        boolean wide = bytes.length > 0 && (bytes[0] & 0xfe) == 0xfe;
        return new String(bytes, wide ? UTF_16 : UTF_8).replace("\ufeff", "");
    }
}
