package kontiki.node.setup.cli.kubeadm;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import kontiki.node.setup.spec.ClusterNetworkDefaults;
import kontiki.node.setup.spec.NetworkSpec;
import kontiki.orchestrator.api.value.IpAddresses;

/**
 * Validates the addresses, CIDRs and names in a configuration file, without inspecting the host.
 * Pure.
 */
public final class KubeadmConfigValueValidator {
  private static final String DNS_NAME = "[A-Za-z0-9]([-A-Za-z0-9.]{0,251}[A-Za-z0-9])?";
  private static final int MAX_PORT = 65535;

  private KubeadmConfigValueValidator() {}

  /** Returns a message for the first invalid value. */
  public static Optional<String> problem(FlagsFromKubeadmConfig translation) {
    return translation.flags().stream()
        .flatMap(flag ->
            Stream.of(flag.value().split(",", -1))
                .flatMap(value -> problem(flag.name(), value).stream()))
        .findFirst()
        .or(() -> networkSpec(translation).problems().stream().findFirst())
        .or(() -> registrationProblem(translation));
  }

  private static Optional<String> registrationProblem(FlagsFromKubeadmConfig translation) {
    List<String> flags = new ArrayList<>();
    for (FlagsFromKubeadmConfig.Flag flag : translation.flags()) {
      if (flag.name().equals(KubeadmFile.TAINTS_FLAG)) {
        flags.add("register-with-taints=" + flag.value());
      } else if (flag.value().matches("(node-labels|register-with-taints)=.*")) {
        flags.add(flag.value());
      }
    }
    try {
      var _ = ComponentFlagValidator.check(ConfigurableComponent.KUBELET, flags);
      return Optional.empty();
    } catch (IllegalArgumentException invalid) {
      return Optional.of(String.valueOf(invalid.getMessage()));
    }
  }

  private static Optional<String> problem(String flag, String value) {
    String expected =
        switch (flag) {
          case "--apiserver-advertise-address", "--node-ip" ->
              IpAddresses.isAddress(value) ? "" : "an IP address";
          case "--apiserver-bind-port" ->
              value.matches("[1-9][0-9]{0,4}") && Integer.parseInt(value) <= MAX_PORT
                  ? ""
                  : "a port";
          case "--apiserver-cert-extra-sans" ->
              IpAddresses.isAddress(value) || value.matches("(\\*\\.)?" + DNS_NAME)
                  ? ""
                  : "an IP address or a DNS name";
          case "--service-dns-domain" -> value.matches(DNS_NAME) ? "" : "a DNS name";
          default -> "";
        };
    return expected.isEmpty()
        ? Optional.empty()
        : Optional.of("'" + value + "' (" + flag + ") is not " + expected);
  }

  /** Builds a network spec, with valid placeholders for values that the file leaves to the host. */
  private static NetworkSpec networkSpec(FlagsFromKubeadmConfig translation) {
    return new NetworkSpec(
        value(translation, "--node-name", "node"),
        value(translation, "--apiserver-advertise-address", "127.0.0.1"),
        "",
        List.of(),
        value(translation, "--pod-network-cidr", ClusterNetworkDefaults.POD_CIDR),
        value(translation, "--service-cidr", ClusterNetworkDefaults.SERVICE_CIDR),
        ClusterNetworkDefaults.DOMAIN);
  }

  private static String value(
      FlagsFromKubeadmConfig translation, String name, String defaultValue) {
    return translation.flags().stream()
        .filter(flag -> flag.name().equals(name))
        .map(FlagsFromKubeadmConfig.Flag::value)
        .findFirst()
        .orElse(defaultValue);
  }
}
