package kontiki.kvstore.server;

import io.grpc.ManagedChannel;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Stream;
import kontiki.kvstore.api.pb.AuthenticateRequest;
import kontiki.kvstore.server.discovery.DiscoveryServiceClient;
import kontiki.kvstore.server.discovery.SrvDiscovery;
import kontiki.kvstore.server.discovery.SrvResolver;
import kontiki.pki.transport.GrpcChannels;
import kontiki.pki.transport.TlsIdentity;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import picocli.CommandLine.Option;

/** Flags that find the initial members without --initial-cluster. */
final class DiscoveryOptions {
  private static final Logger LOG = LoggerFactory.getLogger(DiscoveryOptions.class);

  @Option(
      names = "--discovery-srv",
      paramLabel = "DOMAIN",
      description =
          "Find the initial members in this domain's SRV records _etcd-server-ssl._tcp and"
              + " _etcd-server._tcp.")
  String domain = "";

  @Option(
      names = "--discovery-srv-name",
      paramLabel = "NAME",
      description = "Suffix for those service names: _etcd-server-ssl-NAME._tcp.")
  String serviceName = "";

  @Option(
      names = "--discovery-endpoints",
      converter = CommaList.Converter.class,
      paramLabel = "URL,...",
      description = "Find the initial members through this etcd cluster, the discovery service.")
  CommaList endpoints = CommaList.EMPTY;

  @Option(
      names = "--discovery-token",
      paramLabel = "TOKEN",
      description = "Identifies the new cluster in the discovery service.")
  String token = "";

  @Option(
      names = "--discovery-request-timeout",
      paramLabel = "DURATION",
      description = "Timeout of a request to the discovery service. Default: 5s")
  String timeout = "5s";

  @Option(
      names = "--discovery-cacert",
      paramLabel = "FILE",
      description = "CA of the discovery service.")
  @Nullable Path caFile;

  @Option(
      names = "--discovery-cert",
      paramLabel = "FILE",
      description = "Client certificate for the discovery service.")
  @Nullable Path certFile;

  @Option(
      names = "--discovery-key",
      paramLabel = "FILE",
      description = "Private key for --discovery-cert.")
  @Nullable Path keyFile;

  @Option(
      names = "--discovery-insecure-transport",
      arity = "0..1",
      fallbackValue = "true",
      paramLabel = "BOOL",
      description =
          "Use no TLS for an endpoint without a scheme, unless a certificate is set. Default: true")
  boolean insecureTransport = true;

  @Option(
      names = "--discovery-insecure-skip-tls-verify",
      arity = "0..1",
      fallbackValue = "true",
      description = "Do not verify the certificate of the discovery service.")
  boolean skipVerify;

  @Option(
      names = "--discovery-user",
      paramLabel = "NAME[:PASSWORD]",
      description = "User of the discovery service.")
  String user = "";

  @Option(
      names = "--discovery-password",
      paramLabel = "PASSWORD",
      description = "Password for --discovery-user.")
  String password = "";

  @Option(
      names = "--discovery",
      hidden = true,
      paramLabel = "URL",
      description = "The v2 discovery protocol, which etcd 3.7 has removed.")
  String version2Url = "";

  Supplier<SrvResolver> resolver = DiscoveryOptions::systemResolver;

  boolean isEnabled() {
    return !domain.isEmpty() || !endpoints.values().isEmpty() || !version2Url.isEmpty();
  }

  /**
   * Returns the initial cluster. Blocks until all members of a new cluster are known.
   *
   * @param fresh whether the data directory has no identity yet; otherwise nothing is discovered
   */
  InitialCluster cluster(MemberOptions member, String listenPeer, boolean fresh) {
    if (!isEnabled()) {
      return member.cluster(listenPeer, fresh);
    }
    if (member.initialCluster != null || (!domain.isEmpty() && !endpoints.values().isEmpty())) {
      throw new EtcdMemberStartException(
          "set only one of --initial-cluster, --discovery-srv and --discovery-endpoints");
    }
    if (!fresh) {
      LOG.info("skipping discovery, because the data directory already belongs to a cluster");
      return new InitialCluster(
          InitialCluster.UNKNOWN_ID, member.cluster(listenPeer, false).members());
    }
    if (!version2Url.isEmpty()) {
      throw new EtcdMemberStartException(
          "--discovery cannot start a new cluster, because the v2 discovery protocol is not"
              + " supported: use --initial-cluster, --discovery-srv or --discovery-endpoints");
    }
    List<EndpointUrl> ownUrls =
        EndpointUrl.parseAll("--initial-advertise-peer-urls", member.peerUrls(listenPeer));
    String members =
        domain.isEmpty()
            ? join(member.ownEntries(listenPeer), member.name)
            : SrvDiscovery.discover(resolver.get(), domain, serviceName, member.name, ownUrls);
    return InitialCluster.parse(members, member.token);
  }

  private static SrvResolver systemResolver() {
    try {
      return SrvResolver.of(
          Files.readString(Path.of("/etc/resolv.conf"), StandardCharsets.ISO_8859_1));
    } catch (IOException e) {
      throw new EtcdMemberStartException("--discovery-srv: cannot read /etc/resolv.conf: " + e, e);
    }
  }

  private String join(String entries, String name) {
    if (token.isEmpty()) {
      throw new EtcdMemberStartException("--discovery-endpoints needs --discovery-token");
    }
    Duration requestTimeout = DurationFlags.parse("--discovery-request-timeout", timeout);
    ManagedChannel channel = open();
    try {
      return new DiscoveryServiceClient(channel, login(), requestTimeout, token)
          .join(InitialCluster.parse(entries, token).member(name).getID(), entries);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new EtcdMemberStartException("interrupted while waiting for the discovery service", e);
    } finally {
      var _ = channel.shutdownNow();
    }
  }

  private ManagedChannel open() {
    boolean encrypted = !insecureTransport || skipVerify || caFile != null || certFile != null;
    String scheme = encrypted ? "https://" : "http://";
    try {
      return GrpcChannels.open(
          endpoints.values().stream()
              .map(url -> URI.create(url.contains("://") ? url : scheme + url))
              .toList(),
          identity());
    } catch (IllegalArgumentException e) {
      throw new EtcdMemberStartException("--discovery-endpoints: " + e.getMessage(), e);
    }
  }

  private TlsIdentity identity() {
    if ((certFile == null) != (keyFile == null)) {
      throw new EtcdMemberStartException(
          "--discovery-cert and --discovery-key must be given together");
    }
    if (skipVerify) {
      return TlsIdentity.withoutVerification(certFile, keyFile);
    }
    Path[] trust = Stream.ofNullable(caFile).toArray(Path[]::new);
    return certFile == null || keyFile == null
        ? TlsIdentity.trusting(trust)
        : TlsIdentity.load(certFile, keyFile, trust);
  }

  private AuthenticateRequest login() {
    int colon = password.isEmpty() ? user.indexOf(':') : -1;
    return AuthenticateRequest.newBuilder()
        .setName(colon < 0 ? user : user.substring(0, colon))
        .setPassword(colon < 0 ? password : user.substring(colon + 1))
        .build();
  }
}
