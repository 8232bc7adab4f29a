package kontiki.node.setup.cli.kubeadm;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import kontiki.node.kubelet.settings.RegistrationSettings;
import kontiki.orchestrator.api.tree.JsonArray;
import kontiki.orchestrator.api.tree.JsonLimits;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.api.tree.TreeSyntaxException;
import kontiki.orchestrator.api.yaml.Yaml;
import org.jspecify.annotations.Nullable;

/**
 * A kubeadm configuration file: YAML documents of several kinds, as saved by any editor. Immutable.
 *
 * @param documents the documents that {@code init} and {@code join} read
 * @param proxy the KubeProxyConfiguration; empty if there is none
 * @param kubelet the KubeletConfiguration; empty if there is none
 */
public record KubeadmFile(
    Path file, Map<KubeadmKind, JsonObject> documents, JsonObject proxy, JsonObject kubelet) {
  /** The hidden {@code init} and {@code join} flag that holds a KubeletConfiguration's text. */
  public static final String KUBELET_FLAG = "--kubelet-configuration";

  static final String TAINTS_FLAG = "--register-with-taints";

  static final String UNKNOWN_FIELD = "the field is unknown; check the spelling";

  private static final String GROUP = "kubeadm.k8s.io/";
  private static final Set<String> VERSIONS = Set.of("v1beta3", "v1beta4");

  /** Kinds that other kubeadm commands read. */
  private static final Set<String> OTHER_COMMAND_KINDS =
      Set.of("ResetConfiguration", "UpgradeConfiguration");

  /** Reads a file, or throws an IOException saying what to fix if it is unreadable or invalid. */
  public static KubeadmFile read(Path file) throws IOException {
    try {
      return of(file, Files.readAllBytes(file));
    } catch (NoSuchFileException absent) {
      throw new IOException("there is no file " + file, absent);
    } catch (TreeSyntaxException malformed) {
      throw new IOException(file + ": " + malformed.getMessage(), malformed);
    }
  }

  private static KubeadmFile of(Path file, byte[] content) throws IOException {
    Map<KubeadmKind, JsonObject> documents = new EnumMap<>(KubeadmKind.class);
    JsonObject proxy = new JsonObject();
    List<String> duplicateKeys = new ArrayList<>();
    JsonObject kubelet = new JsonObject();

    for (Object document : Yaml.parseAll(content, JsonLimits.REQUEST, duplicateKeys::add)) {
      if (!(document instanceof JsonObject object)) {
        throw new IOException(
            file + ": a document is not a mapping: each must begin with apiVersion");
      }
      String kind = object.string("kind", "");
      var known = KubeadmKind.find(kind);
      if (known.isPresent()) {
        checkVersion(file, kind, object.string("apiVersion", ""));
        if (documents.put(known.get(), object) != null) {
          throw new IOException(file + ": it has two documents of kind " + kind);
        }
      } else if (kind.equals(KubeletConfigTranslator.KIND)) {
        fill(file, kubelet, object);
      } else if (kind.equals(KubeProxyConfigTranslator.KIND)) {
        fill(file, proxy, object);
      } else if (!OTHER_COMMAND_KINDS.contains(kind)) {
        throw new IOException(
            "%s: %s: 'kontiki config print' shows the supported kinds"
                .formatted(
                    file, kind.isEmpty() ? "a document has no kind" : "unknown kind " + kind));
      }
    }
    if (!duplicateKeys.isEmpty()) {
      throw new IOException(file + ": " + String.join("; ", duplicateKeys));
    }
    if (documents.isEmpty()) {
      throw new IOException(
          "%s: it has no %s, %s or %s"
              .formatted(
                  file,
                  KubeadmKind.INIT.kindName(),
                  KubeadmKind.CLUSTER.kindName(),
                  KubeadmKind.JOIN.kindName()));
    }
    return new KubeadmFile(file, documents, proxy, kubelet);
  }

  /** A second document would replace the restrictions of the first. */
  private static void fill(Path file, JsonObject target, JsonObject document) throws IOException {
    if (!target.isEmpty()) {
      throw new IOException(file + ": it has two documents of kind " + document.get("kind"));
    }
    document.forEach(target::put);
  }

  private static void checkVersion(Path file, String kind, String version) throws IOException {
    if (!version.startsWith(GROUP) || !VERSIONS.contains(version.substring(GROUP.length()))) {
      throw new IOException(
          file
              + ": the "
              + kind
              + " has apiVersion "
              + (version.isEmpty() ? "(none)" : version)
              + ": use "
              + GROUP
              + "v1beta4, or v1beta3");
    }
  }

  /** Translates documents of these kinds into flags, or throws IOException if there are none. */
  public FlagsFromKubeadmConfig translate(Set<KubeadmKind> kinds) throws IOException {
    FlagsFromKubeadmConfig translation = new FlagsFromKubeadmConfig();
    for (Map.Entry<KubeadmKind, JsonObject> document : documents.entrySet()) {
      if (kinds.contains(document.getKey())) {
        new FieldVisitor(document.getKey(), translation)
            .visitDocument(document.getValue().deepCopy());
      }
    }
    if (documents.keySet().stream().noneMatch(kinds::contains)) {
      throw new IOException(
          file
              + ": it has no "
              + kinds.stream()
                  .map(KubeadmKind::kindName)
                  .sorted()
                  .collect(Collectors.joining(" or ")));
    }
    dropUnusedAuditLog(translation);
    KubeProxyConfigTranslator.translate(proxy, translation);
    KubeletConfigTranslator.translate(kubelet, translation);
    return translation;
  }

  /**
   * Returns whether this is a value that kubeadm writes for a field that is unset and not a
   * boolean.
   */
  static boolean isEmpty(@Nullable Object value) {
    return switch (value) {
      case null -> true;
      case JsonObject object -> object.isEmpty();
      case JsonArray list -> list.isEmpty();
      default -> value.equals("");
    };
  }

  /** Kubernetes accepts an audit log without a policy, and writes nothing to it. */
  private static void dropUnusedAuditLog(FlagsFromKubeadmConfig translation) {
    if (translation.flags().stream()
            .noneMatch(flag -> flag.value().startsWith("audit-policy-file="))
        && translation.flags().removeIf(flag -> flag.value().startsWith("audit-log-path="))) {
      translation.ignored().add("ClusterConfiguration.apiServer.extraArgs.audit-log-path");
    }
  }

  /** Translates the fields of one document. */
  private record FieldVisitor(KubeadmKind kind, FlagsFromKubeadmConfig translation) {
    private static final Set<String> ARGUMENTS = Set.of("extraArgs", "kubeletExtraArgs");

    void visitDocument(JsonObject document) {
      document.remove("apiVersion");
      document.remove("kind");
      if (kind == KubeadmKind.JOIN) {
        prepareJoin(document);
      }
      if (kind != KubeadmKind.CLUSTER && Boolean.TRUE.equals(document.get("dryRun"))) {
        document.remove("dryRun");
        add("--dry-run", "");
      }
      visit("", document);
    }

    private void prepareJoin(JsonObject document) {
      if (document.object("controlPlane") != null) {
        add("--control-plane", "");
      }
      // kubeadm allows separate tokens for discovery and for TLS bootstrap.
      String token = document.stringAt("discovery", "bootstrapToken", "token");
      if (token != null && token.equals(document.stringAt("discovery", "tlsBootstrapToken"))) {
        document.ensureObject("discovery").remove("tlsBootstrapToken");
      }
    }

    private void visit(String path, @Nullable Object value) {
      String text = text(value);
      var flag = kind.flag(path);
      if (flag.isEmpty() && value != null && text != null && addArgument(path, text)
          || isEmpty(value)
          || Boolean.FALSE.equals(value) && kind.isIgnored(path)) {
        return;
      }
      Optional<String> refusal = kind.refusal(path, text);
      if (refusal.isPresent()) {
        translation.refused().put(qualified(path), refusal.get());
        return;
      }
      if (flag.isPresent() && value instanceof JsonArray list) {
        list.strings().forEach(one -> add(flag.get(), one));
        if (flag.get().equals(TAINTS_FLAG)) {
          list.objects().forEach(one -> add(TAINTS_FLAG, RegistrationSettings.formatTaint(one)));
        }
      } else if (flag.isPresent() && text != null) {
        add(flag.get(), text);
      } else if (value instanceof JsonObject object) {
        object.forEach((key, inner) -> visit(path.isEmpty() ? key : path + "." + key, inner));
      } else if (value instanceof JsonArray list && text == null) {
        for (int i = 0; i < list.size(); i++) {
          if (isArguments(path) && list.get(i) instanceof JsonObject argument) {

            visit(path + "." + argument.string("name", ""), argument.get("value"));
            argument.keys().stream()
                .filter(key -> !key.equals("name") && !key.equals("value"))
                .forEach(
                    key -> translation.refused().put(qualified(path + "[]." + key), UNKNOWN_FIELD));
          } else {
            visit(path + "[" + i + "]", list.get(i));
          }
        }
      } else if (!KubeadmKind.isImpliedValue(path, String.valueOf(text))) {
        if (kind.isIgnored(path)) {
          translation.ignored().add(qualified(path));
        } else {
          translation.refused().put(qualified(path), UNKNOWN_FIELD);
        }
      }
    }

    /** Translates the field and returns true, if it is an entry of extraArgs. */
    private boolean addArgument(String path, String value) {
      Optional<ConfigurableComponent> component = ConfigurableComponent.containing(path);
      component.ifPresent(one ->
          new ExtraArgTranslator(one, translation)
              .translate(qualified(path), path.substring(one.kubeadmPath().length() + 1), value));
      return component.isPresent();
    }

    private String qualified(String path) {
      return kind.kindName() + "." + path;
    }

    private void add(String flag, String value) {
      translation.flags().add(new FlagsFromKubeadmConfig.Flag(flag, value));
    }

    private static boolean isArguments(String path) {
      return ARGUMENTS.contains(path.substring(path.lastIndexOf('.') + 1));
    }

    /** Returns a scalar, or a list of scalars joined by commas; null for anything else. */
    private static @Nullable String text(@Nullable Object value) {
      if (value instanceof JsonArray list) {
        List<String> all = new ArrayList<>();
        for (int i = 0; i < list.size(); i++) {
          if (list.get(i) instanceof JsonObject || list.get(i) instanceof JsonArray) {
            return null;
          }
          all.add(String.valueOf(list.get(i)));
        }
        return String.join(",", all);
      }
      return value instanceof JsonObject ? null : String.valueOf(value);
    }
  }
}
