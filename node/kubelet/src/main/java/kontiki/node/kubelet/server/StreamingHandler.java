package kontiki.node.kubelet.server;

import com.google.protobuf.ByteString;
import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.Pod;
import java.io.IOException;
import java.io.OutputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.NoSuchFileException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.function.Supplier;
import kontiki.node.cri.CriException;
import kontiki.node.cri.CriRuntime;
import kontiki.node.cri.pb.AttachRequest;
import kontiki.node.cri.pb.ContainerState;
import kontiki.node.cri.pb.ExecRequest;
import kontiki.node.cri.pb.ExecSyncResponse;
import kontiki.node.kubelet.plan.ContainerInstance;
import kontiki.node.kubelet.plan.PodSpecContainers;
import kontiki.node.kubelet.plan.SandboxInstance;
import kontiki.node.kubelet.pod.PodWorkers;
import kontiki.node.kubelet.runtime.OutputFifos;
import kontiki.node.kubelet.runtime.PodPaths;
import kontiki.node.kubelet.settings.KubeletConfig;
import kontiki.orchestrator.objects.StartOnAttach;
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
public final class StreamingHandler implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(StreamingHandler.class);

  /** Headers that apply only to the client's connection. */
  private static final Set<String> NOT_FORWARDED_HEADERS =
      Set.of("authorization", "content-length", "host", "transfer-encoding");

  private static final String PROTOCOL_HEADER = "x-stream-protocol-version";

  private final PodWorkers pods;
  private final PodPaths paths;
  private final CriRuntime runtime;
  private final HttpsClient runtimeClient;

  /** The standard streams that the client requested. */
  private record StreamOptions(boolean in, boolean out, boolean error, boolean tty) {
    static StreamOptions of(HttpExchange exchange) {
      boolean tty = isEnabled(exchange, "tty");
      // A TTY merges stdout and stderr.
      boolean error = isEnabled(exchange, "error") && !tty;
      StreamOptions streams =
          new StreamOptions(
              isEnabled(exchange, "input"), isEnabled(exchange, "output"), error, tty);
      if (!streams.in && !streams.out && !streams.error) {
        throw new KubeletHttpException(400, "you must specify at least 1 of stdin, stdout, stderr");
      }
      return streams;
    }

    private static boolean isEnabled(HttpExchange exchange, String name) {
      return exchange.query(name).map("1"::equals).orElse(false);
    }
  }

  /** Creates the handler. The identity must trust the CA of the runtime's streaming server. */
  public StreamingHandler(
      PodWorkers pods, PodPaths paths, CriRuntime runtime, TlsIdentity identity) {
    this.pods = pods;
    this.paths = paths;
    this.runtime = runtime;
    this.runtimeClient = HttpsClient.createHttp1(identity);
  }

  @Override
  public void close() {
    runtimeClient.close();
  }

  /** {@code /exec/NAMESPACE/POD[/UID]/CONTAINER?command=...&input=1&output=1&error=1&tty=1}. */
  void exec(HttpExchange exchange, String[] path) throws IOException, InterruptedException {
    StreamOptions streams = StreamOptions.of(exchange);
    Pod pod = pod(path, 4);
    ExecRequest request =
        ExecRequest.newBuilder()
            .setContainerId(runningContainerId(pod, path[path.length - 1]))
            .addAllCmd(exchange.query().getOrDefault("command", List.of()))
            .setStdin(streams.in())
            .setStdout(streams.out())
            .setStderr(streams.error())
            .setTty(streams.tty())
            .build();
    proxy(exchange, pod, () -> runtime.exec(request));
  }

  /** {@code /attach/NAMESPACE/POD[/UID]/CONTAINER?input=1&output=1&error=1}. */
  void attach(HttpExchange exchange, String[] path) throws IOException, InterruptedException {
    StreamOptions streams = StreamOptions.of(exchange);
    Pod pod = pod(path, 4);
    String name = path[path.length - 1];
    if (exchange.header(PROTOCOL_HEADER).filter(StartOnAttach.PROTOCOL::equals).isPresent()) {
      startAndSendOutput(exchange, pod, name);
      return;
    }
    Container container = PodSpecContainers.named(pod.getSpec(), name);
    AttachRequest request =
        AttachRequest.newBuilder()
            .setContainerId(runningContainerId(pod, name))
            .setStdin(streams.in())
            .setStdout(streams.out())
            .setStderr(streams.error())
            // Whether the process has a TTY was fixed when it started.
            .setTty(container != null && Boolean.TRUE.equals(container.getTty()))
            .build();
    proxy(exchange, pod, () -> runtime.attach(request));
  }

  private void startAndSendOutput(HttpExchange exchange, Pod pod, String name)
      throws IOException, InterruptedException {
    if (exchange.header("upgrade").isEmpty()
        || !name.equals(pod.getSpec().getContainers().getFirst().getName())) {
      throw new KubeletHttpException(
          400, "only an upgrade request for the first container can start it");
    }
    String id = runningContainerId(pod, name);
    OutputFifos fifos = OutputFifos.of(paths, pod);
    try {
      fifos.reserve();
    } catch (NoSuchFileException | FileAlreadyExistsException notWaiting) {
      throw new KubeletHttpException(409, "container " + name + " is not waiting for a client");
    }
    Headers headers =
        Headers.of(
            "connection",
            "Upgrade",
            "upgrade",
            "SPDY/3.1",
            PROTOCOL_HEADER,
            StartOnAttach.PROTOCOL);
    try (OutputStream client = exchange.upgrade(headers).out()) {
      new OutputFifoStreamer(client).run(fifos, () -> isRunning(id));
    }
  }

  private boolean isRunning(String id) {
    return runtime.containerStatus(id).getState() == ContainerState.CONTAINER_RUNNING;
  }

  /** {@code /portForward/NAMESPACE/POD[/UID]}, with {@code ?port=N} for WebSocket. */
  void portForward(HttpExchange exchange, String[] path) throws IOException, InterruptedException {
    Pod pod = pod(path, 3);
    SandboxInstance sandbox = pods.runtimeState(pod.getMetadata().getUid()).newestSandbox();
    if (sandbox == null || !sandbox.ready()) {
      throw new KubeletHttpException(
          500, "unable to find pod sandbox of pod \"%s\"".formatted(pod.getMetadata().getName()));
    }
    List<Integer> ports = ports(exchange);
    proxy(exchange, pod, () -> runtime.portForward(sandbox.id(), ports));
  }

  /** {@code /run/NAMESPACE/POD[/UID]/CONTAINER?cmd=...}: responds with the output on exit. */
  void run(HttpExchange exchange, String[] path) {
    Pod pod = pod(path, 4);
    String container = runningContainerId(pod, path[path.length - 1]);
    List<String> command = List.of(exchange.query("cmd").orElse("").split(" ", -1));
    ExecSyncResponse response;
    try {
      response = runtime.execSync(container, command, 0);
    } catch (CriException failure) {
      throw toHttpError(failure);
    }
    String errors = response.getStderr().toStringUtf8();
    if (response.getExitCode() != 0) {
      throw new KubeletHttpException(
          500,
          "command '%s' exited with %d: %s"
              .formatted(String.join(" ", command), response.getExitCode(), errors));
    }
    ByteString output = response.getStdout().concat(response.getStderr());
    KubeletServer.respondJson(exchange, output.toByteArray());
  }

  /** Returns the pod that the path identifies, with or without a UID. */
  private Pod pod(String[] path, int length) {
    if (path.length != length && path.length != length + 1) {
      throw new KubeletHttpException(404, "404 page not found: /" + String.join("/", path));
    }
    return pods.find(path[1], path[2])
        .filter(pod -> path.length == length || pod.getMetadata().getUid().equals(path[3]))
        .orElseThrow(() -> new KubeletHttpException(404, "pod does not exist"));
  }

  private String runningContainerId(Pod pod, String container) {
    return pods.runtimeState(pod.getMetadata().getUid()).instancesOf(container).stream()
        .filter(ContainerInstance::running)
        .findFirst()
        .map(ContainerInstance::id)
        .orElseThrow(
            () -> new KubeletHttpException(500, "container not found (\"" + container + "\")"));
  }

  /** Only WebSocket clients list their ports up front. SPDY clients send one with each stream. */
  private static List<Integer> ports(HttpExchange exchange) {
    if (!exchange.header("upgrade").map("websocket"::equalsIgnoreCase).orElse(false)) {
      return List.of();
    }
    List<Integer> ports = new ArrayList<>();
    for (String value : exchange.query().getOrDefault("port", List.of())) {
      for (String port : value.split(",", -1)) {
        if (!port.matches("\\d{1,5}") || port.matches("0+") || Integer.parseInt(port) > 65_535) {
          throw new KubeletHttpException(400, "unable to parse \"" + value + "\" as a port");
        }
        ports.add(Integer.parseInt(port));
      }
    }
    if (ports.isEmpty()) {
      throw new KubeletHttpException(400, "query parameter \"port\" is required");
    }
    return ports;
  }

  /** Proxies the client's connection to the runtime's streaming URL until either side closes. */
  private void proxy(HttpExchange exchange, Pod pod, Supplier<String> urlSource)
      throws IOException, InterruptedException {
    if (exchange.header("upgrade").isEmpty()) {
      throw new KubeletHttpException(400, "Upgrade request required");
    }
    String address;
    try {
      address = urlSource.get();
    } catch (CriException failure) {
      throw toHttpError(failure);
    }
    try (UpgradedConnection backend = connect(exchange, URI.create(address))) {
      Duplex frontend = exchange.upgrade(backend.headers());
      Thread watch = Thread.startVirtualThread(() -> closeWhenPodRemoved(pod, backend));
      Relay.run(exchange, frontend, backend);
      watch.interrupt();
    }
  }

  private UpgradedConnection connect(HttpExchange exchange, URI address) throws IOException {
    if (!"https".equals(address.getScheme())) {
      throw new KubeletHttpException(
          500,
          "the container runtime streams without TLS: set enable_tls_streaming in its configuration"
              + " and give it a certificate signed by the CA in the kubelet's --client-ca-file");
    }
    Headers.Builder headers = Headers.builder();
    exchange
        .headers()
        .forEach((name, value) -> {
          if (!NOT_FORWARDED_HEADERS.contains(name.toLowerCase(Locale.ROOT))) {
            headers.add(name, value);
          }
        });
    UpgradedConnection backend;
    try {
      backend =
          runtimeClient.upgrade(
              new UpgradedConnection.Request(exchange.method(), address, headers.build()));
    } catch (IOException unreachable) {
      throw new KubeletHttpException(
          500, "cannot reach the container runtime: " + unreachable.getMessage());
    }
    if (backend.isUpgraded()) {
      return backend;
    }
    try (backend) {
      String reason = new String(backend.readBody(), StandardCharsets.UTF_8).strip();
      throw new KubeletHttpException(backend.status(), reason);
    }
  }

  /** The runtime would keep a deleted pod's connection open, and fail every forwarded port. */
  private void closeWhenPodRemoved(Pod pod, UpgradedConnection connection) {
    String uid = pod.getMetadata().getUid();
    try {
      while (pods.pods().stream().anyMatch(one -> one.getMetadata().getUid().equals(uid))) {
        Thread.sleep(KubeletConfig.RELIST_PERIOD);
      }
      connection.close();
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
    } catch (IOException failure) {
      LOG.debug("pod uid={} event=connection-broken error={}", uid, failure.toString());
    }
  }

  private static KubeletHttpException toHttpError(CriException failure) {
    int status = failure.reason() == CriException.Reason.NOT_FOUND ? 404 : 500;
    return new KubeletHttpException(status, String.valueOf(failure.getMessage()));
  }
}
