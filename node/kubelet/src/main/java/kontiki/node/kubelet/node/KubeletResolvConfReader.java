package kontiki.node.kubelet.node;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import kontiki.node.cri.pb.DNSConfig;
import kontiki.node.kubelet.runtime.SandboxConfigBuilder;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reads the node's resolver settings from a resolv.conf(5) file on each call. */
public record KubeletResolvConfReader(Path file)
    implements SandboxConfigBuilder.NodeDnsConfigSource {
  private static final Logger LOG = LoggerFactory.getLogger(KubeletResolvConfReader.class);

  /** The addresses of the systemd-resolved stub. In a pod, they would be the pod's own loopback. */
  private static final List<String> STUBS = List.of("127.0.0.53", "127.0.0.54");

  /**
   * Returns the resolver settings that pods inherit.
   *
   * @param resolvConf the kubelet's setting, if given: a file, or the empty string for none
   */
  public static SandboxConfigBuilder.NodeDnsConfigSource of(Optional<String> resolvConf) {
    if (resolvConf.isEmpty()) {
      return ofHost(Path.of("/etc/resolv.conf"), Path.of("/run/systemd/resolve/resolv.conf"));
    }
    return resolvConf.get().isEmpty()
        ? DNSConfig::getDefaultInstance
        : new KubeletResolvConfReader(Path.of(resolvConf.get()));
  }

  /** Uses the host's file, or systemd-resolved's upstream servers if it lists only the stub. */
  static SandboxConfigBuilder.NodeDnsConfigSource ofHost(Path host, Path upstream) {
    return () -> {
      DNSConfig config = new KubeletResolvConfReader(host).read();
      boolean onlyStub = config.getServersCount() > 0 && STUBS.containsAll(config.getServersList());
      return onlyStub && Files.isReadable(upstream)
          ? new KubeletResolvConfReader(upstream).read()
          : config;
    };
  }

  @Override
  public DNSConfig read() {
    if (!Files.isRegularFile(file)) {
      LOG.warn("event=resolv-conf-missing file={} effect=\"pods inherit no DNS settings\"", file);
      return DNSConfig.getDefaultInstance();
    }
    try {
      return parse(new String(Files.readAllBytes(file), StandardCharsets.UTF_8));
    } catch (IOException unreadable) {
      throw new UncheckedIOException("cannot read " + file, unreadable);
    }
  }

  static DNSConfig parse(String text) {
    DNSConfig.Builder config = DNSConfig.newBuilder();
    for (String line : text.replace("\uFEFF", "").lines().toList()) {
      List<String> words = List.of(line.split("[#;]", 2)[0].strip().split("\\s+"));
      List<String> values = words.subList(1, words.size());
      switch (words.getFirst()) {
        case "nameserver" -> config.addAllServers(values.stream().limit(1).toList());
        case "search", "domain" -> config.clearSearches().addAllSearches(domains(values));
        case "options" -> config.addAllOptions(values);
        default -> {}
      }
    }
    return config.build();
  }

  /** Drops trailing dots and the root domain: with "search ." musl resolves no external name. */
  private static List<String> domains(List<String> values) {
    return values.stream()
        .map(domain -> domain.replaceFirst("\\.+$", ""))
        .filter(domain -> !domain.isEmpty())
        .toList();
  }
}
