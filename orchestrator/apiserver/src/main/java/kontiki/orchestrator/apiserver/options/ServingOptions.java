package kontiki.orchestrator.apiserver.options;

import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import kontiki.orchestrator.api.value.IpFamily;
import kontiki.orchestrator.apiserver.registry.ServiceCidr;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** Flags for the listen addresses, the serving certificate and the client CAs. */
public final class ServingOptions {
  private static final int PORT_MAX = 65_535;

  @Option(
      names = "--bind-address",
      split = ",",
      paramLabel = "IP",
      defaultValue = "127.0.0.1",
      description = "Address to listen on; may be repeated. Default: ${DEFAULT-VALUE}.")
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
      description = "Address at which pods reach this server. Default: the first bind address.")
  private @Nullable String advertiseAddress;

  @Option(
      names = "--tls-cert-file",
      required = true,
      paramLabel = "FILE",
      description = "Serving certificate.")
  private Path certificate = Path.of("");

  @Option(
      names = "--tls-private-key-file",
      required = true,
      paramLabel = "FILE",
      description = "Private key of the serving certificate.")
  private Path privateKey = Path.of("");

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
    for (String address : bindAddresses) {
      listen.add(
          new InetSocketAddress(
              ApiServerFlagParser.address("--bind-address", address), securePort));
    }
    return listen;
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
    return advertiseAddress;
  }

  public Path certificate() {
    return ApiServerFlagParser.file("--tls-cert-file", certificate);
  }

  public Path privateKey() {
    return ApiServerFlagParser.file("--tls-private-key-file", privateKey);
  }

  public List<Path> clientCaFiles() {
    return ApiServerFlagParser.files("--client-ca-file", clientCaFiles);
  }

  public List<Path> nodeCaFiles() {
    return ApiServerFlagParser.files("--node-client-ca-file", nodeCaFiles);
  }
}
