package xinqiao.client;

import java.io.IOException;
import java.nio.file.Path;
import org.bouncycastle.asn1.gm.GMObjectIdentifiers;
import org.bouncycastle.asn1.pkcs.PrivateKeyInfo;
import org.bouncycastle.crypto.params.AsymmetricKeyParameter;
import org.bouncycastle.crypto.util.PrivateKeyFactory;

/** The SM2 key of a system or an officer. Implement it for a key in a device; it must be thread-safe. */
@FunctionalInterface
public interface Signer {
    /** Signs with SM3 and the signer id 1234567812345678. Returns DER, or r and s of 32 bytes each. */
    byte[] sign(byte[] message) throws Exception;

    /** Reads an unencrypted PKCS #8 key, as {@code openssl genpkey -algorithm SM2} writes it. */
    static Signer fromPem(Path file) throws IOException {
        Sm.requireSm2();
        PrivateKeyInfo info = PrivateKeyInfo.getInstance(Sm.readPem(file, "PRIVATE KEY").get(0));
        Object curve = info.getPrivateKeyAlgorithm().getParameters(); // Bouncy Castle 1.61 has only equals(Object)
        if (!GMObjectIdentifiers.sm2p256v1.equals(curve)) {
            throw new IOException(file + " is not an SM2 key");
        }
        AsymmetricKeyParameter key = PrivateKeyFactory.createKey(info);
        return message -> Sm2.sign(key, message);
    }
}
