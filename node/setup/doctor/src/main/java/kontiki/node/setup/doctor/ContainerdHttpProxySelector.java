package kontiki.node.setup.doctor;

import java.net.URI;
import java.net.URISyntaxException;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import kontiki.orchestrator.api.value.IpAddresses;
import kontiki.orchestrator.api.value.IpFamily;

/** Chooses the proxy for a URL from HTTP_PROXY, HTTPS_PROXY and NO_PROXY, as containerd does. */
record ContainerdHttpProxySelector(Map<String, String> environment) {

  Optional<URI> proxyFor(URI url) {
    String variable = url.getScheme().toUpperCase(Locale.ROOT) + "_PROXY";
    String proxy = environment.getOrDefault(variable, "");
    if (url.getHost() == null) {
      throw new IllegalArgumentException(url + " has an unusual host name; test it with --image");
    }
    if (proxy.isEmpty()
        || Stream.of(environment.getOrDefault("NO_PROXY", "").split(","))
            .anyMatch(entry -> excludes(entry.toLowerCase(Locale.ROOT), url))) {
      return Optional.empty();
    }
    try {
      return Optional.of(new URI(proxy).parseServerAuthority());
    } catch (URISyntaxException invalid) {
      // The exception's message would include the password.
      throw new IllegalArgumentException(variable + " is not a valid URL: " + invalid.getReason());
    }
  }

  /** An entry is {@code *}, a CIDR, or an address or domain with an optional port. */
  private static boolean excludes(String entry, URI url) {
    String host = DoctorConnectivityChecks.host(url).toLowerCase(Locale.ROOT);
    if (IpAddresses.isCidr(entry)) {
      return IpAddresses.isAddress(host)
          && IpAddresses.isWithin(host + "/" + IpFamily.of(host).bits(), entry);
    }
    String name =
        IpAddresses.isAddress(entry)
            ? entry
            : entry
                .replaceFirst(":" + DoctorConnectivityChecks.port(url) + "$", "")
                .replaceAll("^\\*|[\\[\\]]", "");
    return entry.equals("*")
        || host.equals(name)
        || host.endsWith(name.startsWith(".") ? name : "." + name);
  }

  @Override
  public String toString() {
    return environment.keySet().toString();
  }
}
