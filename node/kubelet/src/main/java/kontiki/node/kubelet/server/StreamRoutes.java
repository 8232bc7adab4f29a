package kontiki.node.kubelet.server;

import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.Pod;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import kontiki.node.cri.CriException;
import kontiki.node.cri.CriRuntime;
import kontiki.node.cri.pb.AttachRequest;
import kontiki.node.cri.pb.ExecRequest;
import kontiki.node.cri.pb.ExecSyncResponse;
import kontiki.node.kubelet.KubeletConfig;
import kontiki.node.kubelet.plan.ContainerRun;
import kontiki.node.kubelet.plan.Containers;
import kontiki.node.kubelet.plan.SandboxRun;
import kontiki.node.kubelet.pod.PodWorkers;
import kontiki.pki.transport.Duplex;
import kontiki.pki.transport.Headers;
import kontiki.pki.transport.HttpExchange;
import kontiki.pki.transport.HttpsClient;
import kontiki.pki.transport.Relay;
import kontiki.pki.transport.TlsIdentity;
import kontiki.pki.transport.UpgradedConnection;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Serves exec, attach and port-forward requests. Gets a single-use URL from the container runtime
 * and proxies the client's connection to it, for both SPDY/3.1 and WebSocket. Paths, parameters and
 * messages match the upstream kubelet. Thread-safe; each call blocks until its connection closes.
 */
public final class StreamRoutes implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(StreamRoutes.class);

  /** Headers that apply only to the client's connection. */
  private static final Set<String> NOT_PASSED_ON =
      Set.of("authorization", "content-length", "host", "transfer-encoding");

  private final PodWorkers pods;
  private final CriRuntime runtime;
  private final HttpsClient engine;

  /** The standard streams that the client requested. */
  private record Streams(boolean in, boolean out, boolean error, boolean tty) {
    static Streams of(HttpExchange exchange) {
      boolean tty = asked(exchange, "tty");
      // A TTY merges stdout and stderr.
      boolean error = asked(exchange, "error") && !tty;
      Streams streams =
          new Streams(asked(exchange, "input"), asked(exchange, "output"), error, tty);
      if (!streams.in && !streams.out && !streams.error) {
        throw new Refusal(400, "you must specify at least 1 of stdin, stdout, stderr");
      }
      return streams;
    }

    private static boolean asked(HttpExchange exchange, String name) {
      return exchange.query(name).map("1"::equals).orElse(false);
    }
  }

  /**
   * Creates the handler.
   *
   * @param identity must trust the CA of the container runtime's streaming server
   */
  public StreamRoutes(PodWorkers pods, CriRuntime runtime, TlsIdentity identity) {
    this.pods = pods;
    this.runtime = runtime;
    this.engine = HttpsClient.createHttp1(identity);
  }

  @Override
  public void close() {
    engine.close();
  }

  /** {@code /exec/NAMESPACE/POD[/UID]/CONTAINER?command=...&input=1&output=1&error=1&tty=1}. */
  void exec(HttpExchange exchange, String[] path) throws IOException, InterruptedException {
    Streams streams = Streams.of(exchange);
    Pod pod = pod(path, 4);
    ExecRequest request =
        ExecRequest.newBuilder()
            .setContainerId(running(pod, path[path.length - 1]))
            .addAllCmd(exchange.query().getOrDefault("command", List.of()))
            .setStdin(streams.in())
            .setStdout(streams.out())
            .setStderr(streams.error())
            .setTty(streams.tty())
            .build();
    join(exchange, pod, () -> runtime.exec(request));
  }

  /** {@code /attach/NAMESPACE/POD[/UID]/CONTAINER?input=1&output=1&error=1}. */
  void attach(HttpExchange exchange, String[] path) throws IOException, InterruptedException {
    Streams streams = Streams.of(exchange);
    Pod pod = pod(path, 4);
    String name = path[path.length - 1];
    Container container = Containers.named(pod.getSpec(), name);
    AttachRequest request =
        AttachRequest.newBuilder()
            .setContainerId(running(pod, name))
            .setStdin(streams.in())
            .setStdout(streams.out())
            .setStderr(streams.error())
            // Whether the process has a TTY was fixed when it started.
            .setTty(container != null && Boolean.TRUE.equals(container.getTty()))
            .build();
    join(exchange, pod, () -> runtime.attach(request));
  }

  /** {@code /portForward/NAMESPACE/POD[/UID]}, with {@code ?port=N} for WebSocket. */
  void portForward(HttpExchange exchange, String[] path) throws IOException, InterruptedException {
    Pod pod = pod(path, 3);
    SandboxRun sandbox = pods.runs(pod.getMetadata().getUid()).newestSandbox();
    if (sandbox == null || !sandbox.ready()) {
      throw new Refusal(
          500, "unable to find pod sandbox of pod \"%s\"".formatted(pod.getMetadata().getName()));
    }
    List<Integer> ports = ports(exchange);
    join(exchange, pod, () -> runtime.portForward(sandbox.id(), ports));
  }

  /**
   * {@code /run/NAMESPACE/POD[/UID]/CONTAINER?cmd=...}: responds with the output after the command
   * exits.
   */
  void run(HttpExchange exchange, String[] path) throws IOException {
    Pod pod = pod(path, 4);
    String container = running(pod, path[path.length - 1]);
    List<String> command = List.of(exchange.query("cmd").orElse("").split(" ", -1));
    ExecSyncResponse answer;
    try {
      answer = runtime.execSync(container, command, 0);
    } catch (CriException failure) {
      throw refusal(failure);
    }
    String errors = answer.getStderr().toStringUtf8();
    if (answer.getExitCode() != 0) {
      throw new Refusal(
          500,
          "command '%s' exited with %d: %s"
              .formatted(String.join(" ", command), answer.getExitCode(), errors));
    }
    ByteArrayOutputStream output = new ByteArrayOutputStream();
    answer.getStdout().writeTo(output);
    answer.getStderr().writeTo(output);
    exchange.respond(200, Headers.of("content-type", "application/json"), output.toByteArray());
  }

  /** Returns the pod that the path identifies, with or without a UID. */
  private Pod pod(String[] path, int length) {
    if (path.length != length && path.length != length + 1) {
      throw new Refusal(404, "404 page not found: /" + String.join("/", path));
    }
    return pods.find(path[1], path[2])
        .filter(pod -> path.length == length || pod.getMetadata().getUid().equals(path[3]))
        .orElseThrow(() -> new Refusal(404, "pod does not exist"));
  }

  private String running(Pod pod, String container) {
    return pods.runs(pod.getMetadata().getUid()).runsOf(container).stream()
        .filter(ContainerRun::running)
        .findFirst()
        .map(ContainerRun::id)
        .orElseThrow(() -> new Refusal(500, "container not found (\"" + container + "\")"));
  }

  /**
   * Only WebSocket clients list their ports up front. SPDY clients send the port with each stream.
   */
  private static List<Integer> ports(HttpExchange exchange) {
    if (!exchange.header("upgrade").map("websocket"::equalsIgnoreCase).orElse(false)) {
      return List.of();
    }
    List<Integer> ports = new ArrayList<>();
    for (String named : exchange.query().getOrDefault("port", List.of())) {
      for (String port : named.split(",", -1)) {
        if (!port.matches("\\d{1,5}") || port.matches("0+") || Integer.parseInt(port) > 65_535) {
          throw new Refusal(400, "unable to parse \"" + named + "\" as a port");
        }
        ports.add(Integer.parseInt(port));
      }
    }
    if (ports.isEmpty()) {
      throw new Refusal(400, "query parameter \"port\" is required");
    }
    return ports;
  }

  private interface Preparation {
    String address();
  }

  /**
   * Proxies the client's connection to the container runtime's streaming URL, until either side
   * closes.
   */
  private void join(HttpExchange exchange, Pod pod, Preparation preparation)
      throws IOException, InterruptedException {
    if (exchange.header("upgrade").isEmpty()) {
      throw new Refusal(400, "Upgrade request required");
    }
    String address;
    try {
      address = preparation.address();
    } catch (CriException failure) {
      throw refusal(failure);
    }
    try (UpgradedConnection there = connect(exchange, URI.create(address))) {
      Duplex here = exchange.upgrade(there.headers());
      Thread watch = Thread.startVirtualThread(() -> endWith(pod, there));
      Relay.run(exchange, here, there);
      watch.interrupt();
    }
  }

  private UpgradedConnection connect(HttpExchange exchange, URI address) throws IOException {
    if (!"https".equals(address.getScheme())) {
      throw new Refusal(
          500,
          "the container runtime streams without TLS: set enable_tls_streaming in its configuration"
              + " and give it a certificate signed by the CA in the kubelet's --client-ca-file");
    }
    Headers.Builder headers = Headers.builder();
    exchange
        .headers()
        .forEach((name, value) -> {
          if (!NOT_PASSED_ON.contains(name.toLowerCase(Locale.ROOT))) {
            headers.add(name, value);
          }
        });
    UpgradedConnection there;
    try {
      there =
          engine.upgrade(
              new UpgradedConnection.Request(exchange.method(), address, headers.build()));
    } catch (IOException unreachable) {
      throw new Refusal(500, "cannot reach the container runtime: " + unreachable.getMessage());
    }
    if (there.isAgreed()) {
      return there;
    }
    try (there) {
      String reason = new String(there.refusal(), StandardCharsets.UTF_8).strip();
      throw new Refusal(there.status(), reason);
    }
  }

  /**
   * The container runtime would keep the connection of a deleted pod open, and fail every forwarded
   * port.
   */
  private void endWith(Pod pod, UpgradedConnection connection) {
    String uid = pod.getMetadata().getUid();
    try {
      while (pods.pods().stream().anyMatch(one -> one.getMetadata().getUid().equals(uid))) {
        Thread.sleep(KubeletConfig.RELIST);
      }
      connection.close();
    } catch (InterruptedException ended) {
      Thread.currentThread().interrupt();
    } catch (IOException broken) {
      LOG.debug("pod uid={} event=connection-broken error={}", uid, broken.toString());
    }
  }

  private static Refusal refusal(CriException failure) {
    int status = failure.reason() == CriException.Reason.NOT_FOUND ? 404 : 500;
    return new Refusal(status, String.valueOf(failure.getMessage()));
  }
}
