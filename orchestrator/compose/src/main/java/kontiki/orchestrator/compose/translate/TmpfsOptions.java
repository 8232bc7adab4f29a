package kontiki.orchestrator.compose.translate;

import java.util.ArrayList;
import java.util.List;
import kontiki.orchestrator.api.tree.Json;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.compose.load.ComposeNode;
import kontiki.orchestrator.compose.load.ScalarTypes;
import kontiki.orchestrator.objects.ComposeMetadata;

/**
 * One tmpfs of a service, in the short or the long syntax.
 *
 * @param options as for mount(8), with the size in bytes
 */
record TmpfsOptions(ComposeNode key, String target, List<String> options) {
  static TmpfsOptions of(ComposeNode key) {
    List<String> options = new ArrayList<>();
    if (key.entries().isEmpty()) {
      List<String> parts = List.of(key.text().split("[:,]", -1));
      for (String option : parts.subList(1, parts.size())) {
        options.add(
            option.startsWith("size")
                ? "size=" + ScalarTypes.bytes(option.replaceFirst("size=?", ""), key.location())
                : option);
      }
      return new TmpfsOptions(key, parts.getFirst(), options);
    }
    if (key.get("tmpfs", "size").isSet()) {
      options.add("size=" + key.get("tmpfs", "size").text());
    }
    if (key.get("tmpfs", "mode").integer(0) > 0) {
      options.add("mode=" + Long.toOctalString(key.get("tmpfs", "mode").integer(0)));
    }
    if (key.get("read_only").isTrue()) {
      options.add("ro");
    }
    return new TmpfsOptions(key, key.get("target").text(), options);
  }

  /** Returns the size in bytes, or an empty string if there is no limit. */
  String size() {
    return options.stream()
        .filter(option -> option.startsWith("size="))
        .reduce("", (_, last) -> last.substring("size=".length()));
  }

  /** Adds the annotation for the mounts that an emptyDir volume cannot provide. */
  static void annotate(ServiceContext service, JsonObject annotations) {
    List<ComposeNode> keys = new ArrayList<>(service.get("tmpfs").items());
    service.get("volumes").items().stream()
        .filter(mount -> mount.get("type").is("tmpfs"))
        .forEach(keys::add);
    JsonObject byPath = new JsonObject();
    for (ComposeNode key : keys) {
      TmpfsOptions tmpfs = of(key);
      List<String> supported = tmpfs.supported(service.diagnostics());
      if (supported.stream().anyMatch(one -> !one.matches("ro|size=.*|mode=0?1?777"))) {
        // That is Docker's default.
        if (!tmpfs.options.contains("exec") && !supported.contains("noexec")) {
          supported.add("noexec");
        }
        byPath.put(tmpfs.target, supported);
      }
    }
    if (!byPath.isEmpty()) {
      annotations.put(ComposeMetadata.TMPFS, Json.writeText(byPath));
    }
  }

  private List<String> supported(Diagnostics diagnostics) {
    List<String> supported = new ArrayList<>();
    for (String option : options) {
      String name = option.replaceFirst("=.*", "");
      if (ComposeMetadata.TMPFS_OPTION.matcher(option).matches()) {
        supported.add(option);
      } else if (option.matches("suid|dev|\\w*atime")) {
        diagnostics.warn(key, "the option " + name + " is ignored");
      } else if (!option.matches("|rw|exec|nosuid|nodev")) {
        diagnostics.refuseUnlessSkipped(
            key, "tmpfs." + name, "only size, mode, uid, gid, ro and noexec can be set");
      }
    }
    return supported;
  }
}
