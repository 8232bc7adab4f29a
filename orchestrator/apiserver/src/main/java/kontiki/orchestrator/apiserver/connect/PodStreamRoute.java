package kontiki.orchestrator.apiserver.connect;

import java.io.IOException;
import java.net.URI;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import kontiki.orchestrator.api.catalog.Subresource;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.apiserver.http.ApiRequest;
import kontiki.orchestrator.apiserver.http.SubresourceHandlers;
import kontiki.orchestrator.apiserver.outbound.KubeletConnector;
import kontiki.orchestrator.apiserver.proxying.ProxyHeaderFilter;
import kontiki.orchestrator.apiserver.proxying.StreamCopier;
import kontiki.orchestrator.apiserver.registry.ResourceCall;
import kontiki.orchestrator.apiserver.registry.ResourceRegistry;
import kontiki.orchestrator.apiserver.status.ApiErrors;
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
record PodStreamRoute(
    ResourceRegistry registry, KubeletConnector kubelets, ConnectAdmission admission)
    implements SubresourceHandlers.Handler {
  /** The first remote command protocol that can close stdin over a WebSocket. */
  private static final String PROTOCOL_V5 = "v5.channel.k8s.io";

  private static final String PROTOCOL_V4 = "v4.channel.k8s.io";
  private static final String TUNNEL_PREFIX = "SPDY/3.1+";

  @Override
  public void serve(ApiRequest request, ResourceCall call, @Nullable Subresource subresource)
      throws IOException, InterruptedException {
    Subresource stream = Objects.requireNonNull(subresource);
    if (!stream.allows(request.info().verb())) {
      throw ApiErrors.methodNotAllowed();
    }
    JsonObject options = PodStreamOptionsConverter.fromQuery(stream.kind(), request.query());
    admission.admit(request, call, options);
    admission.requireCreate(request);
    JsonObject pod = registry.reader().get(call.ofSubresource(""), "").tree();
    String podPath = call.namespace() + "/" + call.name();
    boolean isPortForward = stream.name().equals("portforward");
    String path =
        isPortForward
            ? "/portForward/" + podPath
            : "/"
                + stream.name()
                + "/"
                + podPath
                + "/"
                + PodSubresourceTargetResolver.resolveContainer(
                    options.string("container", ""), pod);
    String node = PodSubresourceTargetResolver.nodeName(pod);
    URI address = kubelets.address(node, path + PodStreamOptionsConverter.toKubeletQuery(options));
    if (!StreamCopier.isUpgrade(request)) {
      throw ApiErrors.badRequest("Upgrade request required");
    }
    connect(request, node, address, isPortForward ? null : options);
  }

  /**
   * @param command the exec or attach options; null for port forwarding
   */
  private void connect(ApiRequest request, String node, URI address, @Nullable JsonObject command)
      throws IOException, InterruptedException {
    List<String> offered = WebSocketConnection.offered(request.exchange().headers());
    Optional<String> tunnel =
        offered.stream().filter(protocol -> protocol.startsWith(TUNNEL_PREFIX)).findFirst();
    if (tunnel.isPresent()) {
      String inner = tunnel.get().substring(TUNNEL_PREFIX.length());
      try (UpgradedConnection kubelet = dialSpdy(request, node, address, inner)) {
        if (kubelet.isUpgraded()) {
          new WebSocketTunnel(request.upgradeToWebSocket(tunnel.get()), kubelet).run();
        } else {
          StreamCopier.forwardUpgradeRejection(request, kubelet);
        }
      }
    } else if (command != null && offered.contains(PROTOCOL_V5)) {
      try (UpgradedConnection kubelet = dialSpdy(request, node, address, PROTOCOL_V4)) {
        if (kubelet.isUpgraded()) {
          new StreamTranslator(request.upgradeToWebSocket(PROTOCOL_V5), new SpdyConnection(kubelet))
              .run(command);
        } else {
          StreamCopier.forwardUpgradeRejection(request, kubelet);
        }
      }
    } else {
      Headers.Builder headers = Headers.builder().add("connection", "Upgrade");
      ProxyHeaderFilter.copyRequestHeaders(request, headers::add);
      headers.add("upgrade", request.header("upgrade"));
      try (UpgradedConnection kubelet = dial(request, request.method(), node, address, headers)) {
        StreamCopier.relayUpgrade(request, kubelet);
      }
    }
  }

  private UpgradedConnection dialSpdy(ApiRequest request, String node, URI address, String protocol)
      throws IOException {
    Headers.Builder headers =
        Headers.builder()
            .add("connection", "Upgrade")
            .add("upgrade", "SPDY/3.1")
            .add("x-stream-protocol-version", protocol);
    return dial(request, "POST", node, address, headers);
  }

  private UpgradedConnection dial(
      ApiRequest request, String method, String node, URI address, Headers.Builder headers) {
    headers.add("x-request-id", request.id()).add("content-length", "0");
    try {
      return kubelets
          .client(node)
          .upgrade(new UpgradedConnection.Request(method, address, headers.build()));
    } catch (IOException e) {
      throw new StatusException(500, "", "error dialing backend: " + e.getMessage());
    }
  }
}
