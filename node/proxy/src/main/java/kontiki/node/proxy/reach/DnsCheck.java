package kontiki.node.proxy.reach;

import io.fabric8.kubernetes.api.model.Namespace;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodDNSConfig;
import io.fabric8.kubernetes.api.model.Service;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import kontiki.node.proxy.dns.ClusterDnsZone;
import kontiki.node.proxy.dns.DnsName;
import kontiki.node.proxy.dns.DnsRecord;
import kontiki.node.proxy.dns.DnsRecordData;
import kontiki.node.proxy.dns.DnsResponse;
import kontiki.node.proxy.dns.DnsSettings;
import kontiki.node.proxy.dns.ServiceDnsInfo;
import kontiki.node.proxy.dns.ServiceDnsTranslator;
import kontiki.orchestrator.api.value.IpAddresses;
import kontiki.orchestrator.api.value.IpFamily;
import kontiki.orchestrator.client.Store;
import kontiki.orchestrator.objects.ComposeMetadata;
import kontiki.orchestrator.objects.network.IpAddressParser;
import kontiki.orchestrator.objects.network.Protocol;
import kontiki.orchestrator.objects.settings.CoreDnsCustomConfig;
import kontiki.orchestrator.objects.settings.KubeDnsConfig;

/**
 * Resolves names as a pod does, with the DNS server's zone for the Services that they refer to. Not
 * thread-safe.
 */
final class DnsCheck {
  private static final String SERVER = "kube-dns";
  private static final int MAX_NAME_LENGTH = 253;

  /**
   * The result of a lookup. It has no addresses if the name is external or does not exist.
   *
   * @param name after search domains and CNAMEs
   * @param service the Service that the name belongs to
   */
  record Resolution(
      String name, List<String> addresses, Optional<Service> service, boolean isExternal) {}

  private final ClusterNetwork network;
  private final boolean nodesServeDns;
  private final EndpointCheck endpoints;
  private final ServiceCheck services;

  DnsCheck(ClusterNetwork network, boolean nodesServeDns) {
    this.network = network;
    this.nodesServeDns = nodesServeDns;
    this.endpoints = new EndpointCheck(network, Protocol.UDP);
    this.services = new ServiceCheck(network, Protocol.UDP, endpoints);
  }

  /**
   * Checks that a pod reaches its DNS server and that the name exists, and continues with the
   * result.
   */
  Trace resolve(Client client, String name, Function<Resolution, Trace> next) {
    Pod pod = client.pod().orElseThrow();
    List<String> aliases =
        client.usable(
            pod.getSpec().getHostAliases().stream()
                .filter(alias -> alias.getHostnames().contains(name))
                .flatMap(alias -> IpAddressParser.parse(alias.getIp()).stream())
                .toList());
    if (!aliases.isEmpty()) {
      return Trace.passed(
              Stage.DNS, "The pod's hostAliases map %s to %s.".formatted(name, aliases.getFirst()))
          .and(next.apply(new Resolution(name, aliases, Optional.empty(), false)));
    }
    if (!isClusterFirst(pod) && !namesClusterServer(pod)) {
      return isClusterName(name)
          ? otherServer(pod)
          : next.apply(new Resolution(name, List.of(), Optional.empty(), true));
    }
    return Trace.attempt(Stage.DNS, () -> server(client)).then(() -> records(client, name, next));
  }

  private static String policy(Pod pod) {
    return Objects.requireNonNullElse(pod.getSpec().getDnsPolicy(), "ClusterFirst");
  }

  private static boolean isClusterFirst(Pod pod) {
    return policy(pod).equals("ClusterFirstWithHostNet")
        || (policy(pod).equals("ClusterFirst")
            && !Boolean.TRUE.equals(pod.getSpec().getHostNetwork()));
  }

  private static PodDNSConfig config(Pod pod) {
    return Objects.requireNonNullElseGet(pod.getSpec().getDnsConfig(), PodDNSConfig::new);
  }

  private boolean namesClusterServer(Pod pod) {
    return policy(pod).equals("None")
        && serverService()
            .filter(service ->
                config(pod).getNameservers().stream()
                    .limit(1)
                    .anyMatch(ServiceCheck.clusterIps(service)::contains))
            .isPresent();
  }

  private static Trace otherServer(Pod pod) {
    boolean isHost = Boolean.TRUE.equals(pod.getSpec().getHostNetwork());
    // The pod's own servers may forward to cluster DNS.
    return Trace.of(
            Stage.DNS,
            config(pod).getNameservers().isEmpty() ? Trace.Result.BLOCKED : Trace.Result.UNKNOWN,
            "The pod does not use cluster DNS, because it has %sdnsPolicy %s."
                .formatted(isHost ? "hostNetwork and " : "", policy(pod)),
            "Set dnsPolicy to " + (isHost ? "ClusterFirstWithHostNet." : "ClusterFirst."))
        .about(pod);
  }

  private Optional<Service> serverService() {
    return network.reader().find(Service.class, ClusterNetwork.SYSTEM_NAMESPACE, SERVER);
  }

  private Trace server(Client client) {
    Optional<Service> service = serverService();
    if (nodesServeDns && service.filter(services::hasEndpoints).isEmpty()) {
      return Trace.passed(Stage.DNS, "The client's node serves DNS, which no policy blocks.");
    }
    if (service.isEmpty()) {
      return Trace.unknown(
          Stage.DNS,
          "Not checked: the DNS server, because there is no Service kube-system/kube-dns.",
          "");
    }
    Trace path =
        client.connect(
            ServiceCheck.clusterIps(service.get()),
            address -> services.toAddress(client, service.get(), address, 53));
    return path.cause()
        .map(step ->
            step.restate(
                Stage.DNS,
                (path.result() == Trace.Result.UNKNOWN
                        ? ""
                        : "Queries do not reach the DNS server. ")
                    + step.message(),
                step.fix()))
        .orElseGet(() ->
            Trace.passed(Stage.DNS, "Queries reach the DNS server's pods.").about(service.get()));
  }

  private Trace records(Client client, String name, Function<Resolution, Trace> next) {
    Resolution external = new Resolution(name, List.of(), Optional.empty(), true);
    Optional<Resolution> closest;
    try {
      closest = search(client, name);
    } catch (ClusterReader.UnreadableException e) {
      // To a tenant, example.com could be a Service in the namespace com.
      Trace unknown =
          Trace.unknown(
              Stage.DNS,
              "Not checked whether " + name + " is a Service: " + e.getMessage() + ".",
              "");
      return isClusterName(name)
          ? unknown
          : unknown.and(next.apply(external).atWorst(Trace.Result.UNKNOWN));
    }
    if (closest.isPresent()
        && (closest.get().isExternal() || !closest.get().addresses().isEmpty())) {
      Resolution found = closest.get();
      String addresses =
          found.isExternal() ? "" : " (" + Trace.join(found.addresses().stream()) + ")";
      return Trace.passed(Stage.DNS, name + " resolves to " + found.name() + addresses + ".")
          .and(next.apply(found));
    }
    return isClusterName(name)
            || closest.flatMap(Resolution::service).filter(DnsCheck::isHeadless).isPresent()
        ? missing(client, name, closest)
        : next.apply(external);
  }

  /**
   * Returns the first name in the zone that resolves, or else an alias or a name of a Service that
   * does not.
   */
  private Optional<Resolution> search(Client client, String name) {
    Optional<Resolution> closest = Optional.empty();
    for (String candidate : candidates(client.pod().orElseThrow(), name)) {
      for (String own : client.addresses()) {
        Resolution found = lookup(candidate, IpFamily.of(own));
        boolean isAlias = !found.name().equals(candidate);
        if (!found.addresses().isEmpty() || (found.isExternal() && isAlias)) {
          return Optional.of(found);
        }
        if (isAlias || found.service().isPresent()) {
          closest = Optional.of(found);
        }
      }
    }
    return closest;
  }

  private static boolean isHeadless(Service service) {
    return "None".equals(service.getSpec().getClusterIP());
  }

  /** Returns the absolute names that the pod's resolver tries, in order. */
  private List<String> candidates(Pod pod, String name) {
    if (name.endsWith(".")) {
      return List.of(relative(name));
    }
    String domain = network.domain();
    Stream<String> defaults =
        isClusterFirst(pod)
            ? Stream.concat(
                ComposeMetadata.searchDomains(pod, domain).stream(),
                Stream.of(
                    pod.getMetadata().getNamespace() + ".svc." + domain, "svc." + domain, domain))
            : Stream.empty();
    List<String> names =
        new ArrayList<>(
            Stream.concat(defaults, config(pod).getSearches().stream())
                .map(search -> relative(name + "." + search))
                .filter(candidate ->
                    candidate.length() <= MAX_NAME_LENGTH && !candidate.matches(".*[^.]{64}.*"))
                .toList());
    // With a search domain appended, a full name would refer to a namespace that a tenant cannot
    // read.
    names.add(
        name.endsWith("." + domain) || name.endsWith(".clusterset.local") ? 0 : names.size(), name);
    if (name.endsWith("." + domain) || name.endsWith(".svc")) {
      names.remove(name + ".svc." + domain);
    }
    return names;
  }

  private static String relative(String name) {
    return name.replaceFirst("\\.+$", "");
  }

  /**
   * Returns whether a name is meant for a Service, although the upstream servers may get a query
   * for it too.
   */
  boolean isClusterName(String name) {
    return !name.contains(".")
        || name.endsWith(".svc")
        || relative(name).endsWith("." + network.domain())
        || isNamespace(name.substring(name.indexOf('.') + 1));
  }

  private boolean isNamespace(String name) {
    return name.equals(network.namespace())
        || ClusterReader.ifReadable(
                () -> network.reader().find(Namespace.class, ClusterReader.ALL, name).isPresent())
            .orElse(false);
  }

  /**
   * Adds the Service at the end of the CNAME chain to the zone, until the response no longer
   * changes.
   */
  private Resolution lookup(String name, IpFamily family) {
    ClusterDnsZone.Config config =
        new ClusterDnsZone.Config(
            DnsName.of(network.domain()), InetAddress.getLoopbackAddress(), List.of());
    List<ServiceDnsInfo> zone = new ArrayList<>();
    Set<String> loaded = new HashSet<>();
    while (true) {
      Optional<DnsResponse> response =
          new ClusterDnsZone(config, zone)
              .lookup(
                  DnsName.of(name),
                  family == IpFamily.IPV4 ? DnsRecordData.A : DnsRecordData.AAAA,
                  settings());
      String last = name;
      List<String> addresses = new ArrayList<>();
      for (DnsRecord answer : response.map(DnsResponse::answers).orElse(List.of())) {
        if (answer.data() instanceof DnsRecordData.Cname alias) {
          last = relative(alias.target().toString()).toLowerCase(Locale.ROOT);
        } else if (answer.data() instanceof DnsRecordData.Address address) {
          addresses.add(IpAddresses.text(address.address()));
        }
      }
      Optional<Service> service = serviceOf(last);
      if (service.isEmpty() || !loaded.add(last)) {
        return new Resolution(
            last,
            addresses,
            service,
            response.map(one -> one.externalTarget().isPresent()).orElse(true));
      }
      ServiceDnsTranslator.translate(service.get(), network.slices(service.get()))
          .result()
          .ifPresent(zone::add);
    }
  }

  private DnsSettings settings() {
    return DnsSettings.of(configMap(KubeDnsConfig.NAME), configMap(CoreDnsCustomConfig.NAME));
  }

  private Map<String, String> configMap(String name) {
    return ClusterReader.ifReadable(() -> network.configMap(name)).orElse(Map.of());
  }

  private Optional<Service> serviceOf(String name) {
    Matcher parts =
        Pattern.compile(
                "(?:.*\\.)?([^.]+)\\.([^.]+)\\.svc\\.(?:%s|(clusterset\\.local))"
                    .formatted(Pattern.quote(network.domain())))
            .matcher(name);
    if (!parts.matches()) {
      return ServiceAliases.find(network, name);
    }
    return parts.group(3) == null
        ? network.reader().find(Service.class, parts.group(2), parts.group(1))
        : network
            .reader()
            .withLabels(
                Service.class,
                parts.group(2),
                Map.of("multicluster.kubernetes.io/service-name", parts.group(1)))
            .stream()
            .findFirst();
  }

  private Trace missing(Client client, String name, Optional<Resolution> closest) {
    String start = "The name " + name + " does not resolve";
    if (closest.isPresent() && closest.get().service().isEmpty()) {
      return Trace.blocked(
          Stage.DNS,
          start + ": it is an alias of " + closest.get().name() + ", which does not exist.",
          "Correct the Service's externalName, or the DNS rewrite.");
    }
    Optional<Service> service = closest.flatMap(Resolution::service);
    if (service.filter(DnsCheck::isHeadless).isPresent()) {
      Service headless = service.get();
      return ServiceDnsTranslator.translate(headless, network.slices(headless))
          .result()
          .filter(info -> !info.hosts().isEmpty())
          .map(info ->
              Trace.blocked(
                      Stage.DNS,
                      "%s: the ready hosts of Service %s are %s."
                          .formatted(
                              start,
                              Store.key(headless),
                              Trace.join(info.hosts().stream().map(ServiceDnsInfo.Host::hostname))),
                      "A pod has a name only while it is ready, and its subdomain is the Service's"
                          + " name.")
                  .about(headless))
          .orElseGet(() ->
              Trace.blocked(Stage.DNS, start + ": its headless Service has no ready endpoint.", "")
                  .and(endpoints.noEndpoints(headless, Optional.empty())));
    }
    String first = name.split("\\.", 2)[0];
    if (service.filter(one -> one.getMetadata().getName().equals(first)).isPresent()) {
      return Trace.blocked(
              Stage.DNS,
              start + ": its Service has no address in the client's IP family.",
              "Check the Service's ipFamilies or externalName.")
          .about(service.get());
    }
    List<Service> others =
        ClusterReader.ifReadable(() ->
                network
                    .reader()
                    .withField(Service.class, ClusterReader.ALL, "metadata.name", first))
            .orElse(List.of());
    return Trace.blocked(
            Stage.DNS,
            "%s in namespace %s: it matches no Service."
                .formatted(start, client.pod().orElseThrow().getMetadata().getNamespace()),
            others.isEmpty()
                ? "Correct the name, or create the Service. To check a name outside the cluster,"
                    + " add a trailing dot."
                : "Use the Service's full name: "
                    + Trace.join(
                        others.stream()
                            .map(one ->
                                "%s.%s.svc.%s"
                                    .formatted(
                                        first,
                                        one.getMetadata().getNamespace(),
                                        network.domain()))))
        .about(others);
  }
}
