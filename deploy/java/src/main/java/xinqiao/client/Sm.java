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
import org.bouncycastle.crypto.params.AsymmetricKeyParameter;
import org.bouncycastle.crypto.params.ParametersWithID;
import org.bouncycastle.crypto.signers.DSAEncoding;
import org.bouncycastle.crypto.signers.SM2Signer;

/** SM3, SM2's signer id, and their encodings. No JCA provider is registered. */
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

    static SM2Signer start(DSAEncoding encoding, AsymmetricKeyParameter key, byte[] message) {
        SM2Signer sm2 = new SM2Signer(encoding);
        sm2.init(key.isPrivate(), new ParametersWithID(key, "1234567812345678".getBytes(UTF_8)));
        sm2.update(message, 0, message.length);
        return sm2;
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
