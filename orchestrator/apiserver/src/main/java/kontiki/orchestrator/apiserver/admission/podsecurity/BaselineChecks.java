package kontiki.orchestrator.apiserver.admission.podsecurity;

import static kontiki.orchestrator.apiserver.admission.podsecurity.PodSecurityView.named;
import static kontiki.orchestrator.apiserver.admission.podsecurity.PodSecurityView.plural;
import static kontiki.orchestrator.apiserver.admission.podsecurity.PodSecurityView.quoted;
import static kontiki.orchestrator.apiserver.admission.podsecurity.PodSecurityView.securityContext;
import static kontiki.orchestrator.apiserver.admission.podsecurity.PodSecurityView.uses;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.apiserver.admission.podsecurity.PodSecurityCheck.Violation;
import org.jspecify.annotations.Nullable;

/**
 * The checks of the baseline Pod Security Standard, which prevents known privilege escalations
 * (https://kubernetes.io/docs/concepts/security/pod-security-standards/#baseline). Pure.
 */
final class BaselineChecks {
  private static final Set<String> CAPABILITIES =
      Set.of(
          "AUDIT_WRITE",
          "CHOWN",
          "DAC_OVERRIDE",
          "FOWNER",
          "FSETID",
          "KILL",
          "MKNOD",
          "NET_BIND_SERVICE",
          "SETFCAP",
          "SETGID",
          "SETPCAP",
          "SETUID",
          "SYS_CHROOT");

  private static final String APP_ARMOR = "container.apparmor.security.beta.kubernetes.io/";

  private BaselineChecks() {}

  /** Returns all checks, in the order in which violations are reported. */
  static List<PodSecurityCheck> all() {
    return List.of(
        check("appArmorProfile", 0, (pod, minor) -> appArmor(pod)),
        check("capabilities_baseline", 0, (pod, minor) -> capabilities(pod)),
        check("hostNamespaces", 0, (pod, minor) -> hostNamespaces(pod)),
        check("hostPathVolumes", 0, (pod, minor) -> hostPaths(pod)),
        check("hostPorts", 0, (pod, minor) -> hostPorts(pod)),
        check("hostProbesAndHostLifecycle", 34, (pod, minor) -> hostProbes(pod)),
        check("privileged", 0, (pod, minor) -> privileged(pod)),
        check(
            "procMount",
            0,
            (pod, minor) -> minor >= 35 && pod.usesUserNamespace() ? null : procMount(pod)),
        check("seLinuxOptions", 0, BaselineChecks::seLinux),
        check("seccompProfile_baseline", 0, SeccompChecks::baseline),
        check("sysctls", 0, BaselineChecks::sysctls),
        check("windowsHostProcess", 0, (pod, minor) -> windowsHostProcess(pod)));
  }

  private static PodSecurityCheck check(String id, int since, PodSecurityCheck.Rule rule) {
    return new PodSecurityCheck(id, PodSecurityLevel.BASELINE, since, "", rule);
  }

  private static @Nullable Violation appArmor(PodSecurityView pod) {
    List<String> setters = new ArrayList<>();
    String contexts = pod.setters(context -> !badAppArmor(context).isEmpty());
    if (!contexts.isEmpty()) {
      setters.add(contexts);
    }
    List<String> values = new ArrayList<>(pod.values(BaselineChecks::badAppArmor));
    Set<String> annotations = new TreeSet<>();
    pod.metadata()
        .objectOrEmpty("annotations")
        .forEach((key, value) -> {
          String profile = String.valueOf(value);
          boolean allowed =
              profile.isEmpty()
                  || profile.equals("runtime/default")
                  || profile.startsWith("localhost/");
          if (key.startsWith(APP_ARMOR) && !allowed) {
            annotations.add(key + "=\"" + profile + "\"");
          }
        });
    if (!annotations.isEmpty()) {
      setters.add(plural("annotation", annotations));
      values.addAll(annotations);
    }
    return setters.isEmpty()
        ? null
        : new Violation(
            plural("forbidden AppArmor profile", values),
            String.join(" and ", setters)
                + " must not set AppArmor profile type to "
                + quoted(values));
  }

  private static List<String> badAppArmor(JsonObject context) {
    JsonObject profile = context.object("appArmorProfile");
    String type = profile == null ? "RuntimeDefault" : profile.string("type", "");
    return Set.of("RuntimeDefault", "Localhost").contains(type) ? List.of() : List.of(type);
  }

  private static @Nullable Violation capabilities(PodSecurityView pod) {
    return disallowedCapabilities(pod, CAPABILITIES, "non-default capabilities");
  }

  /** Returns a violation if containers add capabilities outside the allowed set, otherwise null. */
  static @Nullable Violation disallowedCapabilities(
      PodSecurityView pod, Set<String> allowed, String reason) {
    Set<String> added = new TreeSet<>();
    List<String> names =
        pod.containerNames(container -> {
          List<String> disallowed =
              securityContext(container).objectOrEmpty("capabilities").strings("add").stream()
                  .filter(each -> !allowed.contains(each))
                  .toList();
          added.addAll(disallowed);
          return !disallowed.isEmpty();
        });
    return names.isEmpty()
        ? null
        : new Violation(
            reason,
            named("container", names)
                + " must not include "
                + quoted(added)
                + " in securityContext.capabilities.add");
  }

  private static @Nullable Violation hostNamespaces(PodSecurityView pod) {
    List<String> shared = new ArrayList<>();
    for (String field : List.of("hostNetwork", "hostPID", "hostIPC")) {
      if (pod.spec().bool(field)) {
        shared.add(field + "=true");
      }
    }
    return shared.isEmpty() ? null : new Violation("host namespaces", String.join(", ", shared));
  }

  private static @Nullable Violation hostPaths(PodSecurityView pod) {
    List<String> names =
        pod.spec().objects("volumes").stream()
            .filter(volume -> volume.object("hostPath") != null)
            .map(volume -> volume.string("name", ""))
            .toList();
    return names.isEmpty() ? null : new Violation("hostPath volumes", named("volume", names));
  }

  private static @Nullable Violation hostPorts(PodSecurityView pod) {
    Set<String> ports = new TreeSet<>();
    List<String> names =
        pod.containerNames(container -> {
          List<String> used =
              container.objects("ports").stream()
                  .map(port -> port.integer("hostPort", 0))
                  .filter(port -> port != 0)
                  .map(String::valueOf)
                  .toList();
          ports.addAll(used);
          return !used.isEmpty();
        });
    return names.isEmpty()
        ? null
        : new Violation(
            "hostPort",
            String.join(
                " ",
                named("container", names),
                uses(names),
                plural("hostPort", ports),
                String.join(", ", ports)));
  }

  private static @Nullable Violation hostProbes(PodSecurityView pod) {
    Set<String> hosts = new TreeSet<>();
    Set<String> names =
        new TreeSet<>(
            pod.containerNames(container -> {
              List<String> containerHosts = handlerHosts(container);
              hosts.addAll(containerHosts);
              return !containerHosts.isEmpty();
            }));
    return names.isEmpty()
        ? null
        : new Violation(
            "probe or lifecycle host",
            String.join(
                " ",
                named("container", names),
                uses(names),
                named("probe or lifecycle host", hosts)));
  }

  private static List<String> handlerHosts(JsonObject container) {
    JsonObject lifecycle = container.objectOrEmpty("lifecycle");
    List<JsonObject> handlers =
        List.of(
            container.objectOrEmpty("livenessProbe"),
            container.objectOrEmpty("readinessProbe"),
            container.objectOrEmpty("startupProbe"),
            lifecycle.objectOrEmpty("postStart"),
            lifecycle.objectOrEmpty("preStop"));
    List<String> hosts = new ArrayList<>();
    for (JsonObject handler : handlers) {
      hosts.add(handler.objectOrEmpty("httpGet").string("host", ""));
      hosts.add(handler.objectOrEmpty("tcpSocket").string("host", ""));
    }
    hosts.removeIf(String::isEmpty);
    return hosts;
  }

  private static @Nullable Violation privileged(PodSecurityView pod) {
    List<String> names =
        pod.containerNames(container -> securityContext(container).bool("privileged"));
    return names.isEmpty()
        ? null
        : new Violation(
            "privileged",
            named("container", names) + " must not set securityContext.privileged=true");
  }

  static @Nullable Violation procMount(PodSecurityView pod) {
    Set<String> types = new TreeSet<>();
    pod.containers().forEach(container -> types.add(procMountType(container)));
    types.remove("Default");
    List<String> names = pod.containerNames(container -> types.contains(procMountType(container)));
    return names.isEmpty()
        ? null
        : new Violation(
            "procMount",
            named("container", names)
                + " must not set securityContext.procMount to "
                + quoted(types));
  }

  private static String procMountType(JsonObject container) {
    return securityContext(container).string("procMount", "Default");
  }

  private static @Nullable Violation seLinux(PodSecurityView pod, int minor) {
    Set<String> allowed =
        new TreeSet<>(Set.of("container_t", "container_init_t", "container_kvm_t"));
    allowed.add("");
    if (minor >= 31) {
      allowed.add("container_engine_t");
    }
    String setters =
        pod.setters(context -> {
          JsonObject options = context.objectOrEmpty("seLinuxOptions");
          return !allowed.contains(options.string("type", ""))
              || !options.string("user", "").isEmpty()
              || !options.string("role", "").isEmpty();
        });
    if (setters.isEmpty()) {
      return null;
    }
    List<String> problems = new ArrayList<>();
    Set<String> types = new TreeSet<>(pod.values(context -> option(context, "type")));
    types.removeAll(allowed);
    if (!types.isEmpty()) {
      problems.add(named("type", types));
    }
    for (String field : List.of("user", "role")) {
      if (!pod.values(context -> option(context, field)).isEmpty()) {
        problems.add(field + " may not be set");
      }
    }
    return new Violation(
        "seLinuxOptions",
        setters + " set forbidden securityContext.seLinuxOptions: " + String.join("; ", problems));
  }

  private static List<String> option(JsonObject context, String field) {
    String value = context.objectOrEmpty("seLinuxOptions").string(field, "");
    return value.isEmpty() ? List.of() : List.of(value);
  }

  private static @Nullable Violation sysctls(PodSecurityView pod, int minor) {
    List<String> names =
        securityContext(pod.spec()).objects("sysctls").stream()
            .map(sysctl -> sysctl.string("name", ""))
            .filter(name -> minor < sysctlSince(name))
            .toList();
    return names.isEmpty() ? null : new Violation("forbidden sysctls", String.join(", ", names));
  }

  /** Returns the first minor version in which a sysctl is considered safe. */
  private static int sysctlSince(String name) {
    return switch (name) {
      case "kernel.shm_rmid_forced",
          "net.ipv4.ip_local_port_range",
          "net.ipv4.tcp_syncookies",
          "net.ipv4.ping_group_range",
          "net.ipv4.ip_unprivileged_port_start" ->
          0;
      case "net.ipv4.ip_local_reserved_ports" -> 27;
      case "net.ipv4.tcp_keepalive_time",
          "net.ipv4.tcp_fin_timeout",
          "net.ipv4.tcp_keepalive_intvl",
          "net.ipv4.tcp_keepalive_probes" ->
          29;
      case "net.ipv4.tcp_rmem", "net.ipv4.tcp_wmem" -> 32;
      case "net.ipv4.tcp_slow_start_after_idle", "net.ipv4.tcp_notsent_lowat" -> 37;
      default -> Integer.MAX_VALUE;
    };
  }

  private static @Nullable Violation windowsHostProcess(PodSecurityView pod) {
    String setters =
        pod.setters(context -> context.objectOrEmpty("windowsOptions").bool("hostProcess"));
    return setters.isEmpty()
        ? null
        : new Violation(
            "hostProcess",
            setters + " must not set securityContext.windowsOptions.hostProcess=true");
  }
}
