package kontiki.node.kubelet.server;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import kontiki.pki.ca.SecretCipher;
import kontiki.pki.transport.Headers;
import kontiki.pki.transport.HttpExchange;
import kontiki.pki.transport.ResponseBody;

/**
 * Handles {@code POST /backup/task}: runs {@code kontiki backup task}, and streams its output. The
 * command reads its task from a Secret, so the request carries only the key that decrypts it.
 * Thread-safe.
 */
final class BackupTaskHandler {
  private static final Duration WAIT_FOR_PREVIOUS = Duration.ofSeconds(30);
  private static final int MAX_BODY_BYTES = 128;

  private final Semaphore running = new Semaphore(1);

  void handle(HttpExchange exchange) throws IOException, InterruptedException {
    String launcher = System.getenv("KONTIKI_LAUNCHER");
    if (launcher == null || !exchange.path().equals("/backup/task")) {
      throw KubeletServer.notFound(exchange);
    }
    KubeletServer.requirePost(exchange);
    String key =
        new String(exchange.wholeBody().readNBytes(MAX_BODY_BYTES), StandardCharsets.US_ASCII);
    if (!SecretCipher.isKey(key)) {
      throw new KubeletHttpException(400, "the body must be the key of the task");
    }
    if (!running.tryAcquire(WAIT_FOR_PREVIOUS.toSeconds(), TimeUnit.SECONDS)) {
      throw new KubeletHttpException(409, "a backup or a restore is running on this node");
    }
    try {
      run(launcher, key, exchange);
    } finally {
      running.release();
    }
  }

  private static void run(String launcher, String key, HttpExchange exchange)
      throws IOException, InterruptedException {
    ProcessBuilder builder = new ProcessBuilder(launcher, "backup", "task");
    builder.environment().remove("KONTIKI_COMPONENT");
    builder.environment().remove("KONTIKI_JVM_OPTIONS");
    Process task = builder.redirectError(ProcessBuilder.Redirect.INHERIT).start();
    // The command exits when its input is closed. Its heartbeats reveal a client that is gone.
    try (OutputStream input = task.getOutputStream();
        InputStream output = task.getInputStream();
        ResponseBody response =
            exchange.stream(200, Headers.of("content-type", "application/jsonl"))) {
      input.write((key + "\n").getBytes(StandardCharsets.US_ASCII));
      input.flush();
      byte[] buffer = new byte[8192];
      for (int length = output.read(buffer); length >= 0; length = output.read(buffer)) {
        response.write(buffer, 0, length);
        response.flush();
      }
    } finally {
      task.waitFor();
    }
  }
}
