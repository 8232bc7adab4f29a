package kontiki.node.setup.spec;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import kontiki.base.files.DurableFiles;
import kontiki.orchestrator.api.tree.JsonObject;

/**
 * The settings that {@code --hardened} adds to a host's components. They are derived at each start
 * and never saved, so the user's own settings take precedence.
 */
public record HardeningProfile(ClusterSpec spec) {
  /** The paths that load balancers and {@code join} request without credentials. */
  public static final List<String> ANONYMOUS_PATHS =
      List.of(
          "/healthz",
          "/livez",
          "/readyz",
          "/api/v1/namespaces/kube-public/configmaps/cluster-info");

  private static final String AUDIT_POLICY = "audit-policy.yaml";
  private static final String ADMISSION = "admission.yaml";
  private static final int POD_PIDS_LIMIT = 4096;

  /** Returns the flags to add to a component's command line, none of which undoes the user's. */
  public List<String> flags(String component) {
    if (!spec.arguments().isHardened()) {
      return List.of();
    }
    List<String> own =
        switch (component) {
          case "apiserver" -> apiServerFlags();
          case "controllers" -> List.of("--use-service-account-credentials=true");
          default -> List.of();
        };
    List<String> flags = new ArrayList<>(own);
    flags.removeIf(flag -> given(component, ComponentArguments.name(flag)).findAny().isPresent());
    if (component.equals("apiserver")) {
      flags.addAll(admissionPluginFlags());
    }
    return flags;
  }

  private List<String> apiServerFlags() {
    List<String> flags =
        new ArrayList<>(
            List.of(
                "--admission-control-config-file=" + directory().resolve(ADMISSION),
                "--audit-policy-file=" + directory().resolve(AUDIT_POLICY),
                "--audit-log-path=" + directory().resolve("audit.log"),
                "--audit-log-maxage=30",
                "--audit-log-maxbackup=10",
                "--audit-log-maxsize=100",
                "--service-account-extend-token-expiration=false"));
    if (given("apiserver", "anonymous-auth").findAny().isEmpty()) {
      // Unlike --anonymous-auth, this flag can be combined with any --authentication-config.
      String paths = spec.network().isHostNode() ? String.join(",", ANONYMOUS_PATHS) : "";
      flags.add("--anonymous-auth-paths=" + paths);
    }
    return flags;
  }

  /** The flag is repeatable, so these plugins add to those that the user enables. */
  private List<String> admissionPluginFlags() {
    if (given("apiserver", "admission-control").findAny().isPresent()) {
      return List.of();
    }
    List<String> disabled =
        given("apiserver", "disable-admission-plugins")
            .flatMap(flag -> Arrays.stream(flag.split("[=,]", -1)))
            .toList();
    return Stream.of("AlwaysPullImages", "DenyServiceExternalIPs")
        .filter(plugin -> !disabled.contains(plugin))
        .map(plugin -> "--enable-admission-plugins=" + plugin)
        .toList();
  }

  private Stream<String> given(String component, String name) {
    return spec.arguments().of(component).stream()
        .filter(flag -> ComponentArguments.name(flag).equals(name));
  }

  static void addKubeletDefaults(JsonObject fields) {
    fields.put("seccompDefault", true).put("podPidsLimit", POD_PIDS_LIMIT);
  }

  /** It is apart from the component logs, which a group may be allowed to read. */
  private Path directory() {
    return spec.dataDirectory().resolve("hardening");
  }

  /**
   * Writes the kubelets' defaults, which every host has, and the files that the flags name. A
   * policy that is up to date is left alone, because a change means that the API server must
   * restart.
   */
  public void prepare() throws IOException {
    for (LocalNode node : spec.localNodes()) {
      new KubeletConfigDirectory(spec, node.name()).prepare();
    }
    if (!spec.arguments().isHardened() || !spec.hasControlPlane()) {
      return;
    }
    Files.createDirectories(directory());
    Files.setPosixFilePermissions(directory(), PosixFilePermissions.fromString("rwx------"));
    for (String name : List.of(ADMISSION, AUDIT_POLICY)) {
      try (InputStream in = HardeningProfile.class.getResourceAsStream(name)) {
        byte[] content = Objects.requireNonNull(in).readAllBytes();
        Path file = directory().resolve(name);
        if (!Files.exists(file) || !Arrays.equals(Files.readAllBytes(file), content)) {
          DurableFiles.write(file, content, DurableFiles.OWNER_ONLY);
        }
      }
    }
  }
}
