package kontiki.orchestrator.apiserver.connect;

import java.io.IOException;
import java.net.URI;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import kontiki.orchestrator.api.catalog.Subresource;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.apiserver.http.ApiRequest;
import kontiki.orchestrator.apiserver.http.Subresources;
import kontiki.orchestrator.apiserver.outbound.Kubelets;
import kontiki.orchestrator.apiserver.proxying.Passage;
import kontiki.orchestrator.apiserver.proxying.PassedHeaders;
import kontiki.orchestrator.apiserver.registry.Call;
import kontiki.orchestrator.apiserver.registry.ResourceRegistry;
import kontiki.orchestrator.apiserver.status.Failures;
import kontiki.orchestrator.apiserver.status.StatusException;
import kontiki.pki.transport.Headers;
import kontiki.pki.transport.UpgradedConnection;
import kontiki.pki.transport.streams.SpdyConnection;
import kontiki.pki.transport.streams.WebSocketConnection;
import org.jspecify.annotations.Nullable;

/**
 * Serves {@code pods/exec}, {@code pods/attach} and {@code pods/portforward} by connecting the
 * client to the pod's kubelet. SPDY/3.1 and the WebSocket protocols that the kubelet supports pass
 * through unchanged. Newer WebSocket protocols are translated to SPDY.
 */
final class StreamRoute implements Subresources.Handler {
  /** The first remote command protocol that can close stdin over a WebSocket. */
  private static final String CLOSABLE = "v5.channel.k8s.io";

  private static final String COMMAND_OVER_SPDY = "v4.channel.k8s.io";
  private static final String TUNNEL = "SPDY/3.1+";

  private final ResourceRegistry registry;
  private final Kubelets kubelets;
  private final ConnectGate gate;

  StreamRoute(ResourceRegistry registry, Kubelets kubelets, ConnectGate gate) {
    this.registry = registry;
    this.kubelets = kubelets;
    this.gate = gate;
  }

  @Override
  public void serve(ApiRequest request, Call call, @Nullable Subresource part)
      throws IOException, InterruptedException {
    Subresource stream = Objects.requireNonNull(part);
    if (!stream.allows(request.info().verb())) {
      throw Failures.methodNotAllowed();
    }
    JsonObject options = StreamOptions.read(stream.kind(), request.query());
    gate.admit(request, call, options);
    gate.requireCreate(request);
    JsonObject pod = registry.reader().get(call.ofSubresource(""), "").tree();
    String place = call.namespace() + "/" + call.name();
    boolean ofPorts = stream.name().equals("portforward");
    String path =
        ofPorts
            ? "/portForward/" + place
            : "/"
                + stream.name()
                + "/"
                + place
                + "/"
                + Containers.choose(options.string("container", ""), pod);
    URI address = kubelets.address(Containers.node(pod), path + StreamOptions.write(options));
    if (!Passage.isUpgrade(request)) {
      throw Failures.badRequest("Upgrade request required");
    }
    connect(request, address, ofPorts ? null : options);
  }

  /**
   * @param command the exec or attach options; null for port forwarding
   */
  private void connect(ApiRequest request, URI address, @Nullable JsonObject command)
      throws IOException, InterruptedException {
    List<String> offered = WebSocketConnection.offered(request.exchange().headers());
    Optional<String> tunnel = offered.stream().filter(one -> one.startsWith(TUNNEL)).findFirst();
    if (tunnel.isPresent()) {
      String inner = tunnel.get().substring(TUNNEL.length());
      try (UpgradedConnection kubelet = askForSpdy(request, address, inner)) {
        tunnel(request, kubelet, tunnel.get());
      }
    } else if (command != null && offered.contains(CLOSABLE)) {
      try (UpgradedConnection kubelet = askForSpdy(request, address, COMMAND_OVER_SPDY)) {
        translate(request, kubelet, command);
      }
    } else {
      Headers.Builder headers = Headers.builder().add("connection", "Upgrade");
      PassedHeaders.request(request, headers::add);
      headers.add("upgrade", request.header("upgrade"));
      try (UpgradedConnection kubelet = ask(request, request.method(), address, headers)) {
        Passage.join(request, kubelet);
      }
    }
  }

  private UpgradedConnection askForSpdy(ApiRequest request, URI address, String protocol)
      throws IOException {
    Headers.Builder headers =
        Headers.builder()
            .add("connection", "Upgrade")
            .add("upgrade", "SPDY/3.1")
            .add("x-stream-protocol-version", protocol);
    return ask(request, "POST", address, headers);
  }

  private UpgradedConnection ask(
      ApiRequest request, String method, URI address, Headers.Builder headers) {
    headers.add("x-request-id", request.id()).add("content-length", "0");
    try {
      return kubelets
          .client()
          .upgrade(new UpgradedConnection.Request(method, address, headers.build()));
    } catch (IOException e) {
      throw new StatusException(
          500, "", "error dialing backend: " + e.getMessage(), new JsonObject());
    }
  }

  private static void translate(ApiRequest request, UpgradedConnection kubelet, JsonObject options)
      throws IOException {
    if (!kubelet.isAgreed()) {
      Passage.refuse(request, kubelet);
      return;
    }
    Headers asked = request.exchange().headers();
    new CommandTranslation(
            new WebSocketConnection(request.upgrade(WebSocketConnection.accept(asked, CLOSABLE))),
            new SpdyConnection(kubelet))
        .run(options);
  }

  private static void tunnel(ApiRequest request, UpgradedConnection kubelet, String protocol)
      throws IOException {
    if (!kubelet.isAgreed()) {
      Passage.refuse(request, kubelet);
      return;
    }
    Headers asked = request.exchange().headers();
    new Tunnel(
            new WebSocketConnection(request.upgrade(WebSocketConnection.accept(asked, protocol))),
            kubelet)
        .run();
  }
}
