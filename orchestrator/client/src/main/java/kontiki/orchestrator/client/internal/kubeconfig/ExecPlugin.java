package kontiki.orchestrator.client.internal.kubeconfig;

import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.OffsetDateTime;
import java.time.format.DateTimeParseException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.ReentrantLock;
import kontiki.base.platform.Platform;
import kontiki.base.platform.Terminal;
import kontiki.orchestrator.api.tree.Json;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.api.tree.TreeSyntaxException;
import kontiki.pki.ca.YamlFiles;
import org.jspecify.annotations.Nullable;

/**
 * Runs a kubeconfig user's {@code exec} credential plugin, and caches its credential until it
 * expires or the server rejects it. Thread-safe: one caller runs the plugin while the others wait.
 */
public final class ExecPlugin {
  private static final String V1 = "client.authentication.k8s.io/v1";
  private static final String V1BETA1 = "client.authentication.k8s.io/v1beta1";
  private static final String KIND = "ExecCredential";
  private static final int MAX_OUTPUT_BYTES = 1 << 20;

  /** Long enough for a login in a browser. */
  private static final Duration TIMEOUT = Duration.ofMinutes(5);

  /** A token, a PEM certificate with its key, or both. Empty strings stand for absent values. */
  public record Credential(String token, String certificate, String key, Instant expiry) {
    @Override
    public String toString() {
      return "Credential[expiry=" + expiry + "]";
    }
  }

  private final JsonObject config;
  private final JsonObject cluster;
  private final String command;
  private final String apiVersion;
  private final String interactiveMode;
  private final InstantSource clock;
  private final ReentrantLock lock = new ReentrantLock();
  private @Nullable Credential cached;

  /**
   * @param config the user's {@code exec} field
   * @param cluster what to tell the plugin if {@code provideClusterInfo} is set
   * @throws IllegalArgumentException if the configuration is invalid
   */
  public ExecPlugin(JsonObject config, JsonObject cluster, InstantSource clock) {
    this.config = config;
    this.cluster = cluster;
    this.clock = clock;
    this.command = config.string("command", "");
    this.apiVersion = config.string("apiVersion", "");
    this.interactiveMode =
        config.string("interactiveMode", apiVersion.equals(V1BETA1) ? "IfAvailable" : "");
    require(!command.isEmpty(), "exec.command must be set");
    require(
        List.of(V1, V1BETA1).contains(apiVersion),
        "exec.apiVersion must be " + V1 + " or " + V1BETA1);
    require(
        List.of("Never", "IfAvailable", "Always").contains(interactiveMode),
        "exec.interactiveMode must be Never, IfAvailable or Always");
    require(
        config.get("args") == null
            || config.list("args") != null
                && config.ensureList("args").size() == config.strings("args").size(),
        "exec.args must be a list of strings; put numbers in quotes");
    for (JsonObject variable : config.objects("env")) {
      require(
          variable.string("name", "").matches("[^=]+")
              && (variable.get("value") == null || variable.get("value") instanceof String),
          "each entry of exec.env must have a name and a string value");
    }
  }

  private static void require(boolean condition, String message) {
    if (!condition) {
      throw new IllegalArgumentException(message);
    }
  }

  /** Returns the cached credential, or runs the plugin. */
  public Credential credential() throws IOException, InterruptedException {
    lock.lockInterruptibly();
    try {
      if (cached == null || !clock.instant().isBefore(cached.expiry())) {
        cached = parse(run());
      }
      return cached;
    } catch (IOException e) {
      throw new IOException("credential plugin " + command + ": " + e.getMessage(), e);
    } finally {
      lock.unlock();
    }
  }

  /** Drops a credential that the server rejected, unless it has already been replaced. */
  public void invalidate(Credential rejected) throws InterruptedException {
    lock.lockInterruptibly();
    try {
      if (rejected.equals(cached)) {
        cached = null;
      }
    } finally {
      lock.unlock();
    }
  }

  private byte[] run() throws IOException, InterruptedException {
    Process process = start();
    try {
      process.getOutputStream().close();
      FutureTask<byte[]> output = new FutureTask<>(() -> outputOf(process));
      Thread.ofPlatform().daemon().name("credential-plugin").start(output);
      return output.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
    } catch (ExecutionException e) {
      throw new IOException(e.getCause() instanceof IOException io ? io.getMessage() : "failed", e);
    } catch (TimeoutException e) {
      throw new IOException("did not finish within " + TIMEOUT.toMinutes() + " minutes", e);
    } finally {
      process.destroyForcibly();
    }
  }

  private static byte[] outputOf(Process process) throws IOException, InterruptedException {
    byte[] output = process.getInputStream().readNBytes(MAX_OUTPUT_BYTES + 1);
    if (output.length > MAX_OUTPUT_BYTES) {
      throw new IOException("printed more than " + MAX_OUTPUT_BYTES + " bytes");
    }
    if (process.waitFor() != 0) {
      throw new IOException("failed with exit code " + process.exitValue());
    }
    return output;
  }

  private Process start() throws IOException {
    boolean interactive =
        !interactiveMode.equals("Never") && Platform.terminal().isAttached(Terminal.STDIN);
    if (!interactive && interactiveMode.equals("Always")) {
      throw new IOException("interactiveMode is Always, but standard input is not a terminal");
    }
    List<String> commandLine = new ArrayList<>(List.of(command));
    commandLine.addAll(config.strings("args"));
    ProcessBuilder builder =
        new ProcessBuilder(commandLine)
            .redirectInput(interactive ? Redirect.INHERIT : Redirect.PIPE)
            .redirectError(Redirect.INHERIT);
    for (JsonObject variable : config.objects("env")) {
      builder.environment().put(variable.string("name", ""), variable.string("value", ""));
    }
    JsonObject spec = JsonObject.of("interactive", interactive);
    if (YamlFiles.isTrue(config.get("provideClusterInfo"))) {
      spec.put("cluster", cluster);
    }
    JsonObject info = JsonObject.of("kind", KIND, "apiVersion", apiVersion, "spec", spec);
    builder.environment().put("KUBERNETES_EXEC_INFO", Json.writeText(info));
    try {
      return builder.start();
    } catch (IOException e) {
      String hint = config.string("installHint", "Check that it is installed and executable.");
      throw new IOException("cannot be started. " + hint.strip(), e);
    }
  }

  private Credential parse(byte[] output) throws IOException {
    JsonObject response;
    try {
      response = Json.parseObject(output);
    } catch (TreeSyntaxException e) {
      // The parser's message could quote a secret.
      throw new IOException("did not print a JSON object");
    }
    if (!KIND.equals(response.get("kind")) || !apiVersion.equals(response.get("apiVersion"))) {
      throw new IOException("did not print an " + KIND + " of " + apiVersion);
    }
    JsonObject status = response.ensureObject("status");
    Credential credential =
        new Credential(
            status.string("token", ""),
            status.string("clientCertificateData", ""),
            status.string("clientKeyData", ""),
            expiry(status.string("expirationTimestamp")));
    if (credential.certificate().isEmpty() != credential.key().isEmpty()
        || (credential.token().isEmpty() && credential.key().isEmpty())) {
      throw new IOException("must return a token, or both a certificate and its key");
    }
    if (!credential.token().matches("[ -~]*")) {
      throw new IOException("returned a token that is not printable ASCII");
    }
    return credential;
  }

  private static Instant expiry(@Nullable String timestamp) throws IOException {
    try {
      return timestamp == null ? Instant.MAX : OffsetDateTime.parse(timestamp).toInstant();
    } catch (DateTimeParseException e) {
      throw new IOException("returned an expirationTimestamp that is not in RFC 3339 format", e);
    }
  }
}
