package xinqiao.client;

import java.io.IOException;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicIntegerArray;

/**
 * Selects one of a department's hosts, by index. No timeout can tell a silent host from a slow call, so a call that
 * waits has the hosts' readiness probed, and is abandoned only when another host can serve instead.
 */
final class Hosts {
    static final int PROBE_MILLIS = 4000;
    private static final int POLL_MILLIS = 1000;
    private static final int SILENT = Integer.MAX_VALUE;

    /** A blocking request to a host. */
    interface Call {
        Response to(int host) throws IOException;
    }

    private final int count;
    private final Call readyz;
    private final AtomicInteger active = new AtomicInteger();
    /** 1 while a host is probed: concurrent calls share the probe. */
    private final AtomicIntegerArray probing;
    /** How many probes have found each host replaced. */
    private final AtomicIntegerArray replaced;
    private final ExecutorService threads = Executors.newCachedThreadPool(task -> {
        Thread thread = new Thread(task, "xinqiao-client");
        thread.setDaemon(true);
        return thread;
    });

    Hosts(int count, Call readyz) {
        this.count = count;
        this.readyz = readyz;
        probing = new AtomicIntegerArray(count);
        replaced = new AtomicIntegerArray(count);
    }

    int active() { return active.get(); }

    void leave(int host) { active.compareAndSet(host, (host + 1) % count); }

    /** Runs a call until it ends or its host is replaced. The JDK cannot abort every wait, so another thread waits. */
    Response watch(int host, Call call) throws IOException {
        if (count == 1) {
            return call.to(host);
        }
        int before = replaced.get(host);
        Future<Response> response = threads.submit(() -> call.to(host));
        boolean interrupted = false;
        try {
            while (replaced.get(host) == before || response.isDone()) {
                try {
                    return response.get(POLL_MILLIS, TimeUnit.MILLISECONDS);
                } catch (TimeoutException e) {
                    probe(host);
                } catch (InterruptedException e) {
                    interrupted = true; // as with one host, this ends the retries but not the attempt
                }
            }
            throw new IOException("the host does not respond, and another host has taken over");
        } catch (ExecutionException e) {
            if (e.getCause() instanceof IOException) {
                throw (IOException) e.getCause();
            } else if (e.getCause() instanceof Error) {
                throw (Error) e.getCause();
            }
            throw (RuntimeException) e.getCause();
        } finally {
            if (interrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }

    /** Closes a connection in the background, because that waits for a blocked read or write. */
    void discard(Runnable disconnect) { threads.execute(disconnect); }

    /** Checks in the background whether another host serves in this one's place, and selects it if so. */
    void probe(int host) {
        if (count == 1 || !probing.compareAndSet(host, 0, 1)) {
            return;
        }
        threads.submit((Callable<Void>) () -> {
            try {
                findReplacement(host);
                Thread.sleep(POLL_MILLIS);
                return null;
            } finally {
                probing.set(host, 0);
            }
        });
    }

    private void findReplacement(int host) throws InterruptedException {
        int own = readiness(host);
        for (int step = 1; own >= 500 && step < count; step++) {
            int other = (host + step) % count;
            int status = readiness(other);
            // A gateway may hide /readyz. Its refusal is still better than silence.
            if (status == 200 || own == SILENT && status < 500) {
                active.compareAndSet(host, other);
                replaced.incrementAndGet(host);
                return;
            }
        }
    }

    private int readiness(int host) throws InterruptedException {
        try {
            return threads.submit(() -> readyz.to(host)).get(PROBE_MILLIS, TimeUnit.MILLISECONDS).status;
        } catch (ExecutionException | TimeoutException e) {
            return SILENT;
        }
    }
}
