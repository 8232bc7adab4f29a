package kontiki.orchestrator.compose.translate;

import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BiFunction;
import java.util.stream.Stream;
import kontiki.base.SafeSysctls;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.compose.load.ComposeNode;
import kontiki.orchestrator.objects.ImageInspection.Accounts;
import kontiki.orchestrator.objects.ImageInspection.User;

/** Translates a service's user and privileges. A restriction that cannot be kept is refused. */
public final class SecurityTranslator {
  private static final String KNOWN_ID = "root|[0-9]{1,10}";

  /** Docker sets these, so that every user can listen on low ports and use ping. */
  private static final Map<String, String> DEFAULT_SYSCTLS =
      Map.of(
          "net.ipv4.ip_unprivileged_port_start", "0", "net.ipv4.ping_group_range", "0 2147483647");

  /** Files often raise the default of Linux before 5.4, which was 128. */
  private static final int DEFAULT_SOMAXCONN = 4096;

  private SecurityTranslator() {}

  static void translate(ServiceContext service, JsonObject pod, JsonObject container) {
    // Docker applies its seccomp profile by default, and Kubernetes does not.
    JsonObject podContext =
        pod.ensureObject("securityContext")
            .put("seccompProfile", JsonObject.of("type", "RuntimeDefault"));
    for (ComposeNode group : service.get("group_add").items()) {
      id(service, group, group.text(), SecurityTranslator::groupId)
          .ifPresent(podContext.ensureList("supplementalGroups")::add);
    }
    addSysctls(service, podContext);
    addDefaultSysctls(service, podContext);
    JsonObject context = new JsonObject();
    addUser(service, context);
    ContainerTranslator.copy(service.get("privileged"), context, "privileged");
    ContainerTranslator.copy(service.get("read_only"), context, "readOnlyRootFilesystem");
    for (String change : List.of("add", "drop")) {
      for (String capability : service.get("cap_" + change).texts()) {
        context
            .ensureObject("capabilities")
            .ensureList(change)
            .add(capability.toUpperCase(Locale.ROOT).replaceFirst("^CAP_", ""));
      }
    }
    service.get("security_opt").items().forEach(option -> addOption(service, option, context));
    container.putUnlessEmpty("securityContext", context);
  }

  /**
   * Adds a capability and drops it again. The kubelet then knows that admission allows the
   * capability, but the container does not get it.
   */
  static void requireAdmissionOf(String capability, JsonObject container) {
    JsonObject context = container.ensureObject("securityContext");
    List<String> added = context.objectOrEmpty("capabilities").strings("add");
    if (!context.bool("privileged") && !added.contains(capability) && !added.contains("ALL")) {
      context.ensureObject("capabilities").ensureList("add").add(capability);
      context.ensureObject("capabilities").ensureList("drop").add(capability);
    }
  }

  private static void addSysctls(ServiceContext service, JsonObject podContext) {
    service
        .get("sysctls")
        .entries()
        .forEach((name, value) -> {
          if (name.equals("net.core.somaxconn")
              && value.text().matches("[0-9]{1,9}")
              && Long.parseLong(value.text()) <= DEFAULT_SOMAXCONN) {
            service.diagnostics().ignore(value, "the kernel's default is " + DEFAULT_SOMAXCONN);
            return;
          }
          podContext.ensureList("sysctls").add(JsonObject.of("name", name, "value", value.text()));
          if (!SafeSysctls.isSafeForCompose(name)) {
            service
                .diagnostics()
                .warn(
                    value,
                    "Kontiki's kubelet rejects a pod with the unsafe sysctl "
                        + name
                        + "; remove it, or allow it with --kubelet-arg"
                        + " allowed-unsafe-sysctls=NAME");
          }
        });
  }

  private static void addDefaultSysctls(ServiceContext service, JsonObject podContext) {
    new TreeMap<>(DEFAULT_SYSCTLS)
        .forEach((name, value) -> {
          if (!service.get("network_mode").is("host") && !service.get("sysctls", name).isSet()) {
            podContext.ensureList("sysctls").add(JsonObject.of("name", name, "value", value));
          }
        });
  }

  /** As in Docker, a user's name also selects its primary group. */
  private static void addUser(ServiceContext service, JsonObject context) {
    ComposeNode user = service.get("user");
    String[] names = user.text().split(":", 2);
    if (!names[0].isEmpty()) {
      id(service, user, names[0], (all, name) -> account(all, name).map(User::uid))
          .ifPresent(id -> context.put("runAsUser", id));
    }
    Optional<Long> group =
        names.length == 2 && !names[1].isEmpty()
            ? id(service, user, names[1], SecurityTranslator::groupId)
            : ClusterFacts.of(service.get())
                .accounts()
                .flatMap(all -> account(all, names[0]))
                .map(User::gid);
    group.ifPresent(id -> context.put("runAsGroup", id));
  }

  private static Optional<User> account(Accounts all, String name) {
    return Optional.ofNullable(all.users().get(name));
  }

  private static Optional<Long> groupId(Accounts all, String name) {
    return Optional.ofNullable(all.groups().get(name));
  }

  /** Returns the users and groups of a service that must be looked up in its image. */
  public static List<String> accountNames(ComposeNode service) {
    return Stream.concat(
            Stream.of(service.get("user").text().split(":", 2)),
            service.get("group_add").texts().stream())
        .filter(name -> !name.isEmpty() && !name.matches(KNOWN_ID))
        .distinct()
        .toList();
  }

  private static Optional<Long> id(
      ServiceContext service,
      ComposeNode key,
      String text,
      BiFunction<Accounts, String, Optional<Long>> lookUp) {
    if (text.matches(KNOWN_ID)) {
      return Optional.of(text.equals("root") ? 0 : Long.parseLong(text));
    }
    Optional<Accounts> accounts = ClusterFacts.of(service.get()).accounts();
    Optional<Long> id = accounts.flatMap(all -> lookUp.apply(all, text));
    if (id.isEmpty()) {
      service
          .diagnostics()
          .refuse(
              key,
              (accounts.isPresent()
                      ? "the image does not define the name " + text
                      : "no node has read the image, so the name " + text + " has no ID")
                  + "; use numeric IDs such as 999:999");
    }
    return id;
  }

  private static void addOption(ServiceContext service, ComposeNode option, JsonObject context) {
    switch (option.text().replace('=', ':')) {
      case "no-new-privileges", "no-new-privileges:true" ->
          context.put("allowPrivilegeEscalation", false);
      case "no-new-privileges:false" -> context.put("allowPrivilegeEscalation", true);
      case "seccomp:unconfined" ->
          context.put("seccompProfile", JsonObject.of("type", "Unconfined"));
      case "apparmor:unconfined" ->
          context.put("appArmorProfile", JsonObject.of("type", "Unconfined"));
      case "label:disable" ->
          service.diagnostics().ignore(option, "the container keeps its SELinux label");
      default ->
          service
              .diagnostics()
              .refuse(
                  option, "remove it, use 'convert', and set the profile in the securityContext");
    }
  }
}
