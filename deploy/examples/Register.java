import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.Paths;
import java.security.KeyFactory;
import java.security.KeyStore;
import java.security.MessageDigest;
import java.security.cert.Certificate;
import java.security.cert.CertificateFactory;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.Base64;
import java.util.concurrent.Executors;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;

/**
 * A department's register, as its node asks it when another department may have a record:
 * java -cp gson.jar Register.java PORT CERT.pem KEY.pem TOKEN-FILE RECORDS.json. README.md has the
 * part of node.yaml that goes with it.
 *
 * <p>Takes {"id": …} at /search and answers {"code": "OK", "record": {…}} or {"code": "NO_RECORD"}.
 */
public final class Register {
    public static void main(String[] args) throws Exception {
        byte[] token = ("Bearer " + read(args[3]).trim()).getBytes(StandardCharsets.UTF_8);
        JsonObject records = JsonParser.parseString(read(args[4])).getAsJsonObject();
        HttpsServer server = HttpsServer.create(new InetSocketAddress("127.0.0.1", Integer.parseInt(args[0])), 0);
        server.setHttpsConfigurator(new HttpsConfigurator(identity(Paths.get(args[1]), args[2])));
        server.setExecutor(Executors.newFixedThreadPool(8));
        server.createContext("/search", exchange -> {
            try {
                String who = exchange.getRequestHeaders().getFirst("Authorization");
                if (who == null || !MessageDigest.isEqual(token, who.getBytes(StandardCharsets.UTF_8))) {
                    exchange.sendResponseHeaders(401, -1);
                    return;
                }
                answer(exchange, records);
            } finally {
                exchange.close();
            }
        });
        server.start();
        System.out.println("listening on " + server.getAddress().getPort());
    }

    private static void answer(HttpExchange exchange, JsonObject records) throws IOException {
        InputStreamReader asked = new InputStreamReader(exchange.getRequestBody(), StandardCharsets.UTF_8);
        String id = JsonParser.parseReader(asked).getAsJsonObject().get("id").getAsString();
        JsonObject said = new JsonObject();
        said.addProperty("code", records.has(id) ? "OK" : "NO_RECORD");
        if (records.has(id)) {
            said.add("record", records.get(id));
        }
        byte[] body = said.toString().getBytes(StandardCharsets.UTF_8);
        exchange.getResponseHeaders().set("Content-Type", "application/json");
        exchange.sendResponseHeaders(200, body.length);
        exchange.getResponseBody().write(body);
    }

    private static String read(String file) throws IOException {
        return new String(Files.readAllBytes(Paths.get(file)), StandardCharsets.UTF_8);
    }

    private static SSLContext identity(Path certificate, String key) throws Exception {
        Certificate own = CertificateFactory.getInstance("X.509").generateCertificate(new ByteArrayInputStream(Files.readAllBytes(certificate)));
        String text = read(key).replaceAll("-----[A-Z ]+-----", "");
        PKCS8EncodedKeySpec spec = new PKCS8EncodedKeySpec(Base64.getMimeDecoder().decode(text));
        KeyStore store = KeyStore.getInstance("PKCS12");
        store.load(null, null);
        store.setKeyEntry("own", KeyFactory.getInstance(own.getPublicKey().getAlgorithm()).generatePrivate(spec), new char[0], new Certificate[] {own});
        KeyManagerFactory managers = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
        managers.init(store, new char[0]);
        SSLContext tls = SSLContext.getInstance("TLS");
        tls.init(managers.getKeyManagers(), null, null);
        return tls;
    }
}
