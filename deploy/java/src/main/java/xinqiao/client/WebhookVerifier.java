package xinqiao.client;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.security.MessageDigest;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import org.bouncycastle.crypto.digests.SHA256Digest;
import org.bouncycastle.crypto.macs.HMac;
import org.bouncycastle.crypto.params.KeyParameter;

/** Verifies the node's webhooks (Standard Webhooks, HMAC-SHA256). It is thread-safe. */
public final class WebhookVerifier {
    private final List<byte[]> keys = new ArrayList<>();
    private final Duration tolerance;

    /** Accepts any of the secrets, for five minutes. Each is one or more lines of a {@code secret_file}. */
    public WebhookVerifier(String... secrets) {
        this(Duration.ofMinutes(5), secrets);
    }

    /** Accepts timestamps that differ from this host's clock by at most the tolerance. */
    public WebhookVerifier(Duration tolerance, String... secrets) {
        this.tolerance = Objects.requireNonNull(tolerance, "tolerance");
        for (String secret : String.join("\n", secrets).replace("\ufeff", "").trim().split("\\s+")) {
            if (!secret.matches("whsec_[A-Za-z0-9+/]{32,}=*")) {
                throw new IllegalArgumentException("a webhook secret is whsec_ and at least 24 bytes in base64");
            }
            keys.add(Base64.getDecoder().decode(secret.substring("whsec_".length())));
        }
    }

    /**
     * Returns the event of a genuine request.
     *
     * @param header looks up a header in any letter case, as {@code HttpServletRequest::getHeader} does
     * @param body the bytes as received
     * @throws VerificationException if the signature or the timestamp is wrong
     */
    public Event verify(Function<String, String> header, byte[] body) {
        String id = header.apply("webhook-id");
        String time = header.apply("webhook-timestamp");
        String signatures = header.apply("webhook-signature");
        if (id == null || signatures == null || time == null || !time.matches("[0-9]{1,12}")) {
            throw new VerificationException("a webhook header is missing or malformed", null);
        }
        if (Math.abs(Instant.now().getEpochSecond() - Long.parseLong(time)) > tolerance.getSeconds()) {
            throw new VerificationException("the webhook's timestamp is out of tolerance: check both clocks", null);
        }
        byte[] prefix = (id + "." + time + ".").getBytes(UTF_8);
        for (byte[] key : keys) {
            HMac mac = new HMac(new SHA256Digest());
            mac.init(new KeyParameter(key));
            mac.update(prefix, 0, prefix.length);
            mac.update(body, 0, body.length);
            byte[] sum = new byte[mac.getMacSize()];
            mac.doFinal(sum, 0);
            byte[] expected = ("v1," + Sm.base64(sum)).getBytes(UTF_8);
            for (String signature : signatures.split(" ")) {
                if (MessageDigest.isEqual(expected, signature.getBytes(UTF_8))) {
                    return new Event(Json.parse(body));
                }
            }
        }
        throw new VerificationException("webhook signature mismatch: check the secret, and pass the raw body", null);
    }
}
