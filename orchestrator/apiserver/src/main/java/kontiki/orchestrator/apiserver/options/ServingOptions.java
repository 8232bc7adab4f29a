package kontiki.orchestrator.apiserver.options;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import kontiki.base.files.FileErrors;
import kontiki.orchestrator.api.value.IpAddresses;
import kontiki.orchestrator.api.value.IpFamily;
import kontiki.orchestrator.apiserver.ApiServerConfiguration.ServingTls;
import kontiki.orchestrator.apiserver.registry.ServiceCidr;
import kontiki.pki.ca.CertificateSet;
import kontiki.pki.ca.SelfSignedCertificates;
import kontiki.pki.transport.KubernetesTlsFlags;
import kontiki.pki.transport.TlsParameters;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Flags for the listen addresses, the serving certificate and the client CAs. */
public final class ServingOptions {
  private static final int PORT_MAX = 65_535;
  private static final String LOOPBACK = "127.0.0.1";
  private static final List<String> SELF_SIGNED_HOSTS =
      List.of(
          "localhost", "127.0.0.1", "kubernetes", "kubernetes.default", "kubernetes.default.svc");

  @Option(
      names = "--bind-address",
      split = ",",
      paramLabel = "IP",
      description =
          "Address to listen on; may be repeated. Default: 127.0.0.1, and --advertise-address if"
              + " this host has it.")
  private List<String> bindAddresses = List.of();

  @Option(
      names = "--secure-port",
      paramLabel = "PORT",
      defaultValue = "6443",
      description = "Port to listen on. Default: ${DEFAULT-VALUE}.")
  private int securePort;

  @Option(
      names = "--advertise-address",
      paramLabel = "IP",
      description =
          "Address at which pods reach this server. Default: the first bind address, or for 0.0.0.0"
              + " and :: that of the first network interface.")
  private @Nullable String advertiseAddress;

  @Option(
      names = "--tls-cert-file",
      paramLabel = "FILE",
      description = "Serving certificate. Required unless --cert-dir is set.")
  private @Nullable Path certificate;

  @Option(
      names = "--tls-private-key-file",
      paramLabel = "FILE",
      description = "Private key of the serving certificate.")
  private @Nullable Path privateKey;

  @Option(
      names = "--cert-dir",
      paramLabel = "DIR",
      description =
          "Directory with apiserver.crt and apiserver.key, used if --tls-cert-file is not set. A"
              + " self-signed pair is generated if both are missing.")
  private @Nullable Path certificateDirectory;

  @Mixin private KubernetesTlsFlags tlsFlags = new KubernetesTlsFlags();

  @Option(
      names = "--client-ca-file",
      required = true,
      split = ",",
      paramLabel = "FILE",
      description = "CAs for client certificates; may be repeated.")
  private List<Path> clientCaFiles = List.of();

  @Option(
      names = "--node-client-ca-file",
      split = ",",
      paramLabel = "FILE",
      description = "CAs whose client certificates are valid only for system:node:* users.")
  private List<Path> nodeCaFiles = List.of();

  public List<InetSocketAddress> listenAddresses() {
    if (securePort < 0 || securePort > PORT_MAX) {
      throw new IllegalArgumentException(
          "--secure-port: " + securePort + " is not a port from 1 to " + PORT_MAX);
    }
    List<InetSocketAddress> listen = new ArrayList<>();
    for (String address : bindAddresses.isEmpty() ? defaultBindAddresses() : bindAddresses) {
      listen.add(
          new InetSocketAddress(
              ApiServerFlagParser.address("--bind-address", address), securePort));
    }
    return listen;
  }

  /** kubeadm sets only --advertise-address, because Kubernetes listens on all addresses. */
  private List<String> defaultBindAddresses() {
    if (advertiseAddress == null || advertiseAddress.equals(LOOPBACK)) {
      return List.of(LOOPBACK);
    }
    InetAddress advertised = ApiServerFlagParser.address("--advertise-address", advertiseAddress);
    try {
      return NetworkInterface.getByInetAddress(advertised) == null
          ? List.of(LOOPBACK)
          : List.of(LOOPBACK, advertiseAddress);
    } catch (SocketException e) {
      throw new UncheckedIOException("cannot list this host's addresses: set --bind-address", e);
    }
  }

  /**
   * Returns the address at which pods reach this server, or null to use the first bind address.
   *
   * @param serviceCidr the primary service CIDR, which determines the IP family of the {@code
   *     kubernetes} Service
   */
  public @Nullable String advertiseAddress(ServiceCidr serviceCidr) {
    if (advertiseAddress != null) {
      var _ = ApiServerFlagParser.address("--advertise-address", advertiseAddress);
      if (IpFamily.of(advertiseAddress) != serviceCidr.family()) {
        // The kube-apiserver message, followed by advice.
        throw new IllegalArgumentException(
            "service IP family \"%s\" must match public address family \"%s\": give"
                    .formatted(serviceCidr, advertiseAddress)
                + " --advertise-address one of the first range's family, or change the order of"
                + " --service-cluster-ip-range");
      }
    }
    if (advertiseAddress == null && listenAddresses().getFirst().getAddress().isAnyLocalAddress()) {
      return hostAddress(serviceCidr.family());
    }
    return advertiseAddress;
  }

  /**
   * Returns an address of the first active interface that has one, or else the loopback address.
   */
  private static String hostAddress(IpFamily family) {
    try {
      for (NetworkInterface device :
          NetworkInterface.networkInterfaces()
              .sorted(Comparator.comparingInt(NetworkInterface::getIndex))
              .toList()) {
        if (!device.isUp() || device.isLoopback()) {
          continue;
        }
        for (InetAddress address : device.inetAddresses().toList()) {
          boolean isIpv4 = address instanceof Inet4Address;
          if (!address.isLinkLocalAddress() && isIpv4 == (family == IpFamily.IPV4)) {
            // The text of an IPv6 address may end with its interface.
            return IpAddresses.text(address).replaceFirst("%.*", "");
          }
        }
      }
    } catch (SocketException e) {
      throw new UncheckedIOException(
          "cannot list this host's addresses: set --advertise-address", e);
    }
    return family == IpFamily.IPV4 ? LOOPBACK : "::1";
  }

  /** Returns the serving certificate, which may have to be generated in --cert-dir first. */
  public ServingTls tls() {
    TlsParameters parameters = tlsParameters();
    if (certificate != null && privateKey != null) {
      return new ServingTls(
          ApiServerFlagParser.file("--tls-cert-file", certificate),
          ApiServerFlagParser.file("--tls-private-key-file", privateKey),
          parameters);
    }
    if (certificate != null || privateKey != null || certificateDirectory == null) {
      throw new IllegalArgumentException(
          "no serving certificate: set both --tls-cert-file and --tls-private-key-file, or only"
              + " --cert-dir");
    }
    Path chain = certificateDirectory.resolve("apiserver.crt");
    Path key = certificateDirectory.resolve("apiserver.key");
    if (!Files.exists(chain) && !Files.exists(key)) {
      generate(chain, key);
    }
    return new ServingTls(
        ApiServerFlagParser.file("--cert-dir", chain),
        ApiServerFlagParser.file("--cert-dir", key),
        parameters);
  }

  public TlsParameters tlsParameters() {
    return tlsFlags.parameters();
  }

  private void generate(Path chain, Path key) {
    Set<String> hosts = new LinkedHashSet<>(SELF_SIGNED_HOSTS);
    listenAddresses().stream()
        .map(InetSocketAddress::getAddress)
        .filter(address -> !address.isAnyLocalAddress())
        .forEach(address -> hosts.add(IpAddresses.text(address)));
    if (advertiseAddress != null) {
      hosts.add(advertiseAddress);
    }
    try {
      SelfSignedCertificates.ensureLongLived(
          CertificateSet.API_SERVER,
          chain,
          key,
          List.copyOf(hosts),
          InstantSource.system().instant());
    } catch (IOException e) {
      throw new IllegalArgumentException(
          "--cert-dir: cannot write a certificate: " + FileErrors.message(e), e);
    }
  }

  public List<Path> clientCaFiles() {
    return ApiServerFlagParser.files("--client-ca-file", clientCaFiles);
  }

  public List<Path> nodeCaFiles() {
    return ApiServerFlagParser.files("--node-client-ca-file", nodeCaFiles);
  }
}
