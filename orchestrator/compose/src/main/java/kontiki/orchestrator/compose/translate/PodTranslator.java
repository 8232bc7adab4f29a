package kontiki.orchestrator.compose.translate;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import kontiki.base.LinuxSignals;
import kontiki.orchestrator.api.tree.JsonArray;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.api.value.IpAddresses;
import kontiki.orchestrator.api.value.Names;
import kontiki.orchestrator.compose.load.ComposeNode;
import kontiki.orchestrator.objects.ComposeMetadata;

/** Translates a service's namespaces, name resolution and shutdown into a pod spec. */
final class PodTranslator {
  private static final long DEFAULT_GRACE_SECONDS = 10;
  private static final int MAX_HOSTNAME_LENGTH = 64;
  private static final String HOST_GATEWAY = "host-gateway";

  /** How long a terminating replica keeps serving while the proxies remove its endpoint. */
  private static final long DRAIN_SECONDS = 3;

  private PodTranslator() {}

  /** Returns the pod's spec, and adds to its metadata. */
  static JsonObject translate(ServiceContext service, JsonObject metadata, JsonObject container) {
    // Service links would set variables such as REDIS_PORT, which applications use themselves.
    JsonObject pod =
        JsonObject.of(
            "containers",
            JsonArray.of(container),
            "enableServiceLinks",
            false,
            "automountServiceAccountToken",
            false);
    long graceSeconds = service.get("stop_grace_period").seconds(DEFAULT_GRACE_SECONDS);
    if (service.isReplicated() && !service.get("pre_stop").isSet()) {
      container
          .ensureObject("lifecycle")
          .ensureObject("preStop")
          .put("sleep", JsonObject.of("seconds", DRAIN_SECONDS));
      graceSeconds += DRAIN_SECONDS;
    }
    pod.put("terminationGracePeriodSeconds", graceSeconds);
    ComposeNode runtime = service.get("runtime");
    if (runtime.isSet() && !runtime.is("runc")) {
      pod.put("runtimeClassName", runtime.text());
      service.diagnostics().warn(runtime, "the cluster needs a RuntimeClass with this name");
    }
    addNamespaces(service, pod);
    addStopSignal(service.get("stop_signal"), pod, container);
    addNameResolution(service, pod);
    addHosts(service, metadata.ensureObject("annotations"), pod);
    SecurityTranslator.translate(service, pod, container);
    LimitTranslator.translate(service, metadata.ensureObject("annotations"), container);
    TmpfsOptions.annotate(service, metadata.ensureObject("annotations"));
    addDevices(service, metadata.ensureObject("annotations"), container);
    PlacementTranslator.translate(service, pod);
    return pod;
  }

  private static void addStopSignal(ComposeNode signal, JsonObject pod, JsonObject container) {
    if (!signal.text().isEmpty()) {
      String name =
          LinuxSignals.name(LinuxSignals.number(signal.text()).orElse(0))
              .orElseThrow(() -> signal.error("expected a signal such as SIGINT"));
      container.ensureObject("lifecycle").put("stopSignal", name);
      pod.put("os", JsonObject.of("name", "linux"));
    }
  }

  private static void addDevices(
      ServiceContext service, JsonObject annotations, JsonObject container) {
    List<String> lines = new ArrayList<>();
    for (ComposeNode device : service.get("devices").items()) {
      String source = device.require("source").text();
      if (!source.startsWith("/")) {
        service.diagnostics().refuse(device, "give a path, or reserve a GPU in deploy.resources");
      } else if (service.options().bindMounts() != ProjectTranslator.BindMounts.LOCAL) {
        service.diagnostics().warn(device, source + " must exist on the node that runs the pod");
      }
      lines.add(
          String.join(
              ":",
              source,
              device.get("target").text(source),
              device.get("permissions").text("rwm")));
    }
    if (!lines.isEmpty()) {
      annotations.put(ComposeMetadata.DEVICES, String.join("\n", lines));
      SecurityTranslator.requireAdmissionOf(ComposeMetadata.DEVICES_CAPABILITY, container);
    }
  }

  private static void addNamespaces(ServiceContext service, JsonObject pod) {
    addNamespace(service, "network_mode", Set.of("none", "bridge", "default"), pod, "hostNetwork");
    addNamespace(service, "ipc", Set.of("private", "shareable"), pod, "hostIPC");
    addNamespace(service, "pid", Set.of(), pod, "hostPID");
    if (service.get("init").isTrue() && !pod.has("hostPID")) {
      // The pause process becomes PID 1, so the command gets default signal handling.
      pod.put("shareProcessNamespace", true);
    }
  }

  private static void addNamespace(
      ServiceContext service, String key, Set<String> privateModes, JsonObject pod, String field) {
    ComposeNode mode = service.get(key);
    if (mode.is("host")) {
      pod.put(field, true);
    } else if (mode.isSet() && !privateModes.contains(mode.text())) {
      service
          .diagnostics()
          .refuse(
              mode,
              "use 'host' or remove the key; only the containers of one pod can share a namespace");
    }
  }

  private static void addNameResolution(ServiceContext service, JsonObject pod) {
    ComposeNode hostname = service.get("hostname");
    if (Names.dnsLabel(hostname.text()).isEmpty()) {
      pod.put("hostname", hostname.text());
    } else if (Names.dnsSubdomain(hostname.text()).isEmpty()
        && hostname.text().length() <= MAX_HOSTNAME_LENGTH
        && !pod.has("hostNetwork")) {
      pod.put("hostnameOverride", hostname.text());
    } else {
      service
          .diagnostics()
          .ignore(
              hostname,
              pod.has("hostNetwork")
                  ? "with network_mode: host, a pod has its node's hostname"
                  : "a pod's hostname can have only 64 lowercase letters, digits, '-' and '.'");
    }
    if (service.get("dns").isSet()) {
      pod.put("dnsPolicy", "None")
          .ensureObject("dnsConfig")
          .put("nameservers", service.get("dns").texts());
      service
          .diagnostics()
          .warn(
              service.get("dns"),
              "these servers replace cluster DNS, so the names of services do not resolve");
    }
    service
        .get("dns_search")
        .texts()
        .forEach(domain -> pod.ensureObject("dnsConfig").ensureList("searches").add(domain));
    for (String text : service.get("dns_opt").texts()) {
      String[] parts = text.split(":", 2);
      JsonObject option = JsonObject.of("name", parts[0]);
      pod.ensureObject("dnsConfig")
          .ensureList("options")
          .add(parts.length == 2 ? option.put("value", parts[1]) : option);
    }
  }

  private static void addHosts(ServiceContext service, JsonObject annotations, JsonObject pod) {
    Map<String, List<String>> hosts = new TreeMap<>();
    for (ComposeNode host : service.get("extra_hosts").items()) {
      String[] parts = host.text().split("=", 2);
      String name = parts[0].toLowerCase(Locale.ROOT);
      if ((IpAddresses.isAddress(parts[1]) || parts[1].equals(HOST_GATEWAY))
          && Names.dnsSubdomain(name).isEmpty()) {
        hosts.computeIfAbsent(parts[1], _ -> new ArrayList<>()).add(name);
      } else {
        service
            .diagnostics()
            .ignore(host, "expected a DNS name, and an IP address or host-gateway");
      }
    }
    List<String> ofHost = hosts.remove(HOST_GATEWAY);
    if (ofHost != null) {
      annotations.put(ComposeMetadata.HOST_GATEWAY, String.join(",", ofHost));
    }
    hosts.forEach((address, names) ->
        pod.ensureList("hostAliases").add(JsonObject.of("ip", address, "hostnames", names)));
  }
}
