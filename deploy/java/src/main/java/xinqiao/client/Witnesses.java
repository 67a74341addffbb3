package xinqiao.client;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.gson.JsonArray;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Base64;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import org.bouncycastle.asn1.x509.Certificate;
import org.bouncycastle.crypto.params.ECPublicKeyParameters;
import org.bouncycastle.crypto.util.PublicKeyFactory;
import org.bouncycastle.util.encoders.Hex;

/** The departments that cosign the ledger. Sections 4 to 6 of ledger/FORMAT.md define what is checked. */
public final class Witnesses {
    private final Map<String, ECPublicKeyParameters> keys = new HashMap<>();

    /** Reads every witness's signing certificate, as DEPARTMENT.pem. Get them from the sharing authority. */
    public Witnesses(Path directory) throws IOException {
        Sm.requireSm2();
        try (DirectoryStream<Path> files = Files.newDirectoryStream(directory, "*.pem")) {
            for (Path file : files) {
                Certificate certificate = Certificate.getInstance(Sm.readPem(file, "CERTIFICATE").get(0));
                keys.put(file.getFileName().toString().replace(".pem", ""),
                        (ECPublicKeyParameters) PublicKeyFactory.createKey(certificate.getSubjectPublicKeyInfo()));
            }
        }
    }

    /** Checks a stored receipt and proof, both in JSON, or throws {@link VerificationException}. */
    public void verify(String receipt, String proof) {
        try {
            check(new Document(Json.parse(Json.encode(receipt))), new Document(Json.parse(Json.encode(proof))));
        } catch (RuntimeException e) { // a malformed proof proves nothing either
            throw new VerificationException("the receipt is not proven: " + e.getMessage(), e);
        }
    }

    private void check(Document receipt, Document proof) {
        byte[] leaf = Base64.getDecoder().decode(proof.text("leaf"));
        byte[] hash = Sm.hash(new byte[] {0}, leaf);
        require(Hex.toHexString(hash).equals(receipt.text("leafHash"))
                && Hex.toHexString(leaf).contains(receipt.text("entry")), "leaf mismatch");
        long size = Long.parseLong(proof.text("size"));
        byte[] root = root(hash, Long.parseLong(receipt.text("index")), size - 1, proof.json.getAsJsonArray("path"));
        String head = receipt.text("origin") + "\n" + size + "\n" + Sm.base64(root) + "\n";
        require(proof.text("checkpoint").startsWith(head + "\n"), "the path does not lead to the checkpoint");
        Set<String> signers = new HashSet<>();
        for (String line : proof.text("checkpoint").substring(head.length() + 1).split("\n")) {
            String[] parts = line.split(" ");
            if (keys.containsKey(parts[1]) && cosigned(parts[1], Base64.getDecoder().decode(parts[2]), head)) {
                signers.add(parts[1]);
            }
        }
        int quorum = (keys.size() + (keys.size() - 1) / 3) / 2 + 1;
        require(signers.size() >= quorum, signers.size() + " valid cosignatures, want " + quorum);
    }

    /** Follows an inclusion proof: RFC 9162, section 2.1.3.2, with SM3. */
    private static byte[] root(byte[] hash, long index, long last, JsonArray path) {
        require(index >= 0 && index <= last, "the index is outside the tree");
        int used = 0;
        for (; last > 0; index >>= 1, last >>= 1) {
            boolean right = (index & 1) == 1;
            if (right || index < last) { // a last left child has no sibling
                byte[] sibling = Base64.getDecoder().decode(path.get(used++).getAsString());
                hash = Sm.hash(new byte[] {1}, right ? sibling : hash, right ? hash : sibling);
            }
        }
        require(used == path.size(), "the path is too long");
        return hash;
    }

    /** A cosignature is a key hash (4 bytes), a time (8) and a signature (64). */
    private boolean cosigned(String name, byte[] line, String head) {
        ECPublicKeyParameters key = keys.get(name);
        byte[] keyHash = Sm.hash((name + "\nsm2-cosignature-v1").getBytes(UTF_8), key.getQ().getEncoded(false));
        String statement = "SM-1\0xinqiao/cosignature/v1\0cosignature/sm2/v1\nname " + name
                + "\ntime " + ByteBuffer.wrap(line).getLong(4) + "\n" + head;
        return ByteBuffer.wrap(line).getInt() == ByteBuffer.wrap(keyHash).getInt()
                && Sm2.verify(key, statement.getBytes(UTF_8), Arrays.copyOfRange(line, 12, line.length));
    }

    private static void require(boolean condition, String failure) {
        if (!condition) {
            throw new IllegalArgumentException(failure);
        }
    }
}
