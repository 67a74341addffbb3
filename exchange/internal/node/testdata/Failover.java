import java.nio.file.Paths;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import xinqiao.client.XinqiaoClient;
import xinqiao.client.XinqiaoException;

/** Takes a CA file and calls as "FIRST SECOND METHOD PATH". It makes them at once, and prints who answered each. */
public final class Failover {
    private Failover() {}

    public static void main(String[] args) throws Exception {
        List<Callable<String>> calls = new ArrayList<>();
        for (int i = 1; i < args.length; i++) {
            String[] words = args[i].split(" ");
            XinqiaoClient client = XinqiaoClient.builder(words[0]).standby(words[1]).ca(Paths.get(args[0])).build();
            calls.add(() -> call(client, words[2], words[3]));
        }
        for (Future<String> result : Executors.newCachedThreadPool().invokeAll(calls, 30, TimeUnit.SECONDS)) {
            System.out.println(result.isCancelled() ? "late" : result.get());
        }
        System.exit(0);
    }

    private static String call(XinqiaoClient client, String method, String path) {
        try {
            if (!path.endsWith("/new")) {
                client.download("/api/warm"); // leaves a connection to reuse
            }
            byte[] body = method.equals("PUT") ? new byte[16 << 20] : null; // more than the sockets buffer
            return client.call(method, path, body, null).text("host");
        } catch (XinqiaoException e) {
            return e.getClass().getSimpleName();
        }
    }
}
