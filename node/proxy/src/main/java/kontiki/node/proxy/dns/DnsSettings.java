package kontiki.node.proxy.dns;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import kontiki.node.proxy.dns.DnsResponse.Code;
import kontiki.orchestrator.objects.settings.CoreDnsCustomConfig;
import kontiki.orchestrator.objects.settings.DnsEntry;
import kontiki.orchestrator.objects.settings.DnsServerBlock;
import kontiki.orchestrator.objects.settings.KubeDnsConfig;

/**
 * The valid entries of the ConfigMaps {@code kube-dns} and {@code coredns-custom}. Where both have
 * one for a name, the first wins. Immutable.
 */
public record DnsSettings(KubeDnsConfig kubeDns, CoreDnsCustomConfig custom) {
  public static final DnsSettings NONE = of(Map.of(), Map.of());

  /** Parses the data of the ConfigMaps. */
  public static DnsSettings of(Map<String, String> kubeDns, Map<String, String> custom) {
    return new DnsSettings(KubeDnsConfig.parse(kubeDns), CoreDnsCustomConfig.parse(custom));
  }

  /** Returns the name servers by zone, always with the root. */
  Map<String, List<InetSocketAddress>> servers() {
    Map<String, List<InetSocketAddress>> all = new HashMap<>(custom.forwards());
    all.putAll(kubeDns.stubDomains());
    if (!kubeDns.upstream().isEmpty()) {
      all.put(".", kubeDns.upstream());
    }
    all.putIfAbsent(".", CoreDnsCustomConfig.NODE_SERVERS);
    return all;
  }

  /** Returns a CNAME to the target of a name, or empty if no rewrite changes the name. */
  Optional<DnsResponse> rewrite(DnsName queryName) {
    String name = text(queryName);
    String target = custom.blockOf(name).rewrite(name);
    Optional<String> key = keyOf(name);
    if (key.isPresent()) {
      DnsEntry entry = entries(key.get()).getFirst();
      // What the first wildcard matches replaces the second.
      String matched = name.substring(0, name.length() - key.get().length() + 1);
      target = entry.type() == DnsEntry.CNAME ? entry.value().replace("*", matched) : name;
    }
    if (target.equals(name)) {
      return Optional.empty();
    }
    DnsEntry alias = new DnsEntry("", ClusterDnsZone.TTL_SECONDS, DnsEntry.CNAME, target);
    try {
      return Optional.of(response(queryName, DnsEntry.CNAME, Code.NOERROR, List.of(alias)));
    } catch (IllegalArgumentException invalidName) {
      return Optional.of(DnsResponse.of(Code.SERVFAIL));
    }
  }

  /** Returns the response of the entries that are not rewrites, or empty if none applies. */
  Optional<DnsResponse> lookup(DnsName queryName, int type) {
    String name = text(queryName);
    return keyOf(name)
        .map(this::entries)
        .filter(entries -> entries.getFirst().type() != DnsEntry.CNAME)
        .map(entries -> new DnsServerBlock.Answer(Code.NOERROR.name(), entries))
        .or(() -> custom.blockOf(name).lookup(name, type))
        .map(answer -> response(queryName, type, Code.valueOf(answer.code()), answer.entries()));
  }

  /** Returns whether a name's own servers resolve its target, as after a rewrite in CoreDNS. */
  boolean forwardsTargetOf(DnsName queryName) {
    String name = text(queryName);
    DnsServerBlock block = custom.blockOf(name);
    return block.forwards() && keyOf(name).isEmpty() && !block.rewrite(name).equals(name);
  }

  private static String text(DnsName name) {
    return name.toLowerCase().toString();
  }

  private List<DnsEntry> entries(String key) {
    return kubeDns.rewrites().getOrDefault(key, List.of());
  }

  /** Returns the most specific of the keys of {@code rewrites} that match a name. */
  private Optional<String> keyOf(String name) {
    String key = name;
    for (String zone = name; !zone.equals("."); key = "*." + zone) {
      if (kubeDns.rewrites().containsKey(key)) {
        return Optional.of(key);
      }
      zone = DnsEntry.parent(zone);
    }
    return Optional.empty();
  }

  private static DnsResponse response(DnsName name, int type, Code code, List<DnsEntry> entries) {
    List<DnsRecord> records =
        entries.stream()
            .filter(
                one -> one.type() == type || one.type() == DnsEntry.CNAME || type == DnsEntry.ANY)
            .map(one ->
                new DnsRecord(
                    one.owner().isEmpty() ? name : DnsName.of(one.owner()),
                    one.ttlSeconds(),
                    data(one)))
            .toList();
    Optional<DnsName> target =
        !records.isEmpty() && records.getLast().data() instanceof DnsRecordData.Cname alias
            ? Optional.of(alias.target())
            : Optional.empty();
    return new DnsResponse(code, records, List.of(), List.of(), target);
  }

  private static DnsRecordData data(DnsEntry entry) {
    return switch (entry.type()) {
      case DnsEntry.CNAME -> new DnsRecordData.Cname(DnsName.of(entry.value()));
      case DnsEntry.PTR -> new DnsRecordData.Ptr(DnsName.of(entry.value()));
      default -> new DnsRecordData.Address(InetAddress.ofLiteral(entry.value()));
    };
  }
}
