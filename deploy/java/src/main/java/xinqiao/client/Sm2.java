package xinqiao.client;

import static java.nio.charset.StandardCharsets.UTF_8;

import org.bouncycastle.crypto.CryptoException;
import org.bouncycastle.crypto.params.AsymmetricKeyParameter;
import org.bouncycastle.crypto.params.ParametersWithID;
import org.bouncycastle.crypto.signers.DSAEncoding;
import org.bouncycastle.crypto.signers.PlainDSAEncoding;
import org.bouncycastle.crypto.signers.SM2Signer;
import org.bouncycastle.crypto.signers.StandardDSAEncoding;

/** SM2 with the standard signer id. An old Bouncy Castle cannot load this class: call {@link Sm#requireSm2} first. */
final class Sm2 {
    private Sm2() {}

    /** Returns DER. */
    static byte[] sign(AsymmetricKeyParameter key, byte[] message) throws CryptoException {
        return start(StandardDSAEncoding.INSTANCE, key, message).generateSignature();
    }

    /** Takes r and s of 32 bytes each. */
    static boolean verify(AsymmetricKeyParameter key, byte[] message, byte[] signature) {
        return start(PlainDSAEncoding.INSTANCE, key, message).verifySignature(signature);
    }

    private static SM2Signer start(DSAEncoding encoding, AsymmetricKeyParameter key, byte[] message) {
        SM2Signer sm2 = new SM2Signer(encoding);
        sm2.init(key.isPrivate(), new ParametersWithID(key, "1234567812345678".getBytes(UTF_8)));
        sm2.update(message, 0, message.length);
        return sm2;
    }
}
