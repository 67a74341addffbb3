import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.Security;
import java.security.spec.ECGenParameterSpec;
import java.util.Date;
import java.util.List;
import java.util.Set;
import org.bouncycastle.asn1.ASN1ObjectIdentifier;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x509.*;
import org.bouncycastle.cert.X509CertificateHolder;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.cms.jcajce.JcaSignerInfoGeneratorBuilder;
import org.bouncycastle.jce.provider.BouncyCastleProvider;
import org.bouncycastle.operator.ContentSigner;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;
import org.bouncycastle.operator.jcajce.JcaDigestCalculatorProviderBuilder;
import org.bouncycastle.tsp.*;
import org.bouncycastle.util.CollectionStore;

/** Replies to DIR/ALGORITHM.tsq with DIR/ALGORITHM.tsr, and writes the root to DIR/ALGORITHM.der. */
public class Authority {
    static final X500Name ROOT = new X500Name("CN=Bouncy Castle Root");
    static final X500Name SIGNER = new X500Name("CN=Bouncy Castle TSA");
    static final long ISSUED = 1935817689120L; // 2031-05-06T07:08:09.120Z

    /** Takes DIR, then the signature algorithms. */
    public static void main(String[] args) throws Exception {
        Security.insertProviderAt(new BouncyCastleProvider(), 1);
        for (String algorithm : List.of(args).subList(1, args.length)) {
            reply(args[0] + "/" + algorithm, algorithm);
        }
    }

    static void reply(String path, String algorithm) throws Exception {
        KeyPair rootKey = newKey(algorithm);
        KeyPair key = newKey(algorithm);
        ContentSigner issuer = new JcaContentSignerBuilder(algorithm).build(rootKey.getPrivate());
        X509CertificateHolder root = template(ROOT, rootKey, 1)
            .addExtension(Extension.basicConstraints, true, new BasicConstraints(true)).build(issuer);
        X509CertificateHolder signer = template(SIGNER, key, 2)
            .addExtension(Extension.extendedKeyUsage, true, new ExtendedKeyUsage(KeyPurposeId.id_kp_timeStamping))
            .build(issuer);

        var request = new TimeStampRequest(Files.readAllBytes(Path.of(path + ".tsq")));
        var digests = new JcaDigestCalculatorProviderBuilder().build();
        var tokens = new TimeStampTokenGenerator(
            new JcaSignerInfoGeneratorBuilder(digests)
                .build(new JcaContentSignerBuilder(algorithm).build(key.getPrivate()), signer),
            digests.get(new AlgorithmIdentifier(request.getMessageImprintAlgOID())),
            new ASN1ObjectIdentifier("1.2.3.4.1"), true);
        tokens.addCertificates(new CollectionStore<>(List.of(root, signer)));
        tokens.setResolution(TimeStampTokenGenerator.R_MILLISECONDS);
        tokens.setAccuracySeconds(1);
        tokens.setTSA(new GeneralName(SIGNER));
        var replies = new TimeStampResponseGenerator(tokens, Set.of(TSPAlgorithms.SM3, TSPAlgorithms.SHA256));
        TimeStampResponse reply = replies.generateGrantedResponse(request, BigInteger.ONE, new Date(ISSUED));
        Files.write(Path.of(path + ".tsr"), reply.getEncoded());
        Files.write(Path.of(path + ".der"), root.getEncoded());
    }

    static KeyPair newKey(String algorithm) throws Exception {
        boolean sm2 = algorithm.contains("SM2");
        KeyPairGenerator generator = KeyPairGenerator.getInstance(sm2 ? "EC" : "RSA");
        if (sm2) {
            generator.initialize(new ECGenParameterSpec("sm2p256v1"));
        } else {
            generator.initialize(2048);
        }
        return generator.generateKeyPair();
    }

    static JcaX509v3CertificateBuilder template(X500Name subject, KeyPair key, int serial) {
        long day = 86_400_000;
        return new JcaX509v3CertificateBuilder(ROOT, BigInteger.valueOf(serial), new Date(ISSUED - day),
            new Date(ISSUED + day), subject, key.getPublic());
    }
}
