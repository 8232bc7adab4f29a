package kontiki.node.host.configuration;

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
 * @param others the kinds of the remaining documents
 * @param kubelet the KubeletConfiguration; empty if there is none
 */
public record KubeadmFile(
    Path file, Map<KubeadmKind, JsonObject> documents, List<String> others, JsonObject kubelet) {
  /**
   * The hidden flag that passes the text of a KubeletConfiguration to {@code init} and {@code
   * join}.
   */
  public static final String KUBELET_FLAG = "--kubelet-configuration";

  private static final String GROUP = "kubeadm.k8s.io/";
  private static final Set<String> VERSIONS = Set.of("v1beta3", "v1beta4");

  /** Kinds that kubeadm passes on to other components. */
  private static final Set<String> PASSED_ON = Set.of("KubeProxyConfiguration");

  /** Kinds that other kubeadm commands read. */
  private static final Set<String> OTHER_COMMANDS =
      Set.of("ResetConfiguration", "UpgradeConfiguration");

  /** Creates a file without a KubeletConfiguration. */
  public KubeadmFile(Path file, Map<KubeadmKind, JsonObject> documents, List<String> others) {
    this(file, documents, others, new JsonObject());
  }

  /**
   * Reads a file.
   *
   * @throws IOException if it is unreadable or invalid; the message says what to fix
   */
  public static KubeadmFile read(Path file) throws IOException {
    try {
      return of(file, Files.readAllBytes(file));
    } catch (NoSuchFileException absent) {
      throw new IOException("there is no file " + file, absent);
    } catch (TreeSyntaxException broken) {
      throw new IOException(file + ": " + broken.getMessage(), broken);
    }
  }

  private static KubeadmFile of(Path file, byte[] content) throws IOException {
    Map<KubeadmKind, JsonObject> documents = new EnumMap<>(KubeadmKind.class);
    List<String> others = new ArrayList<>();
    List<String> twice = new ArrayList<>();
    JsonObject kubelet = new JsonObject();

    for (Object document : Yaml.parseAll(content, JsonLimits.REQUEST, twice::add)) {
      if (!(document instanceof JsonObject object)) {
        throw new IOException(
            file + ": a document is not a mapping: each must begin with apiVersion");
      }
      String kind = object.string("kind", "");
      var known = KubeadmKind.named(kind);
      if (known.isPresent()) {
        checkVersion(file, kind, object.string("apiVersion", ""));
        if (documents.put(known.get(), object) != null) {
          throw new IOException(file + ": it has two documents of kind " + kind);
        }
      } else if (kind.equals(KubeletDocument.KIND)) {
        object.forEach(kubelet::put);
      } else if (PASSED_ON.contains(kind) || OTHER_COMMANDS.contains(kind)) {
        others.add(kind);
      } else {
        throw new IOException(
            file
                + ": "
                + (kind.isEmpty() ? "a document has no kind" : "unknown kind " + kind)
                + ": 'kontiki config print' shows the supported kinds");
      }
    }
    if (!twice.isEmpty()) {
      throw new IOException(file + ": " + String.join("; ", twice));
    }
    if (documents.isEmpty()) {
      throw new IOException(
          file
              + ": it has no "
              + KubeadmKind.INIT.text()
              + ", "
              + KubeadmKind.CLUSTER.text()
              + " or "
              + KubeadmKind.JOIN.text());
    }
    return new KubeadmFile(file, documents, others, kubelet);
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

  /**
   * Translates the documents of the given kinds into flags.
   *
   * @throws IOException if the file has none of these kinds
   */
  public Translation translate(Set<KubeadmKind> kinds) throws IOException {
    Translation translation = new Translation();
    for (Map.Entry<KubeadmKind, JsonObject> document : documents.entrySet()) {
      if (kinds.contains(document.getKey())) {
        new Walk(document.getKey(), translation).begin(document.getValue().deepCopy());
      }
    }
    if (documents.keySet().stream().noneMatch(kinds::contains)) {
      throw new IOException(
          file
              + ": it has no "
              + kinds.stream().map(KubeadmKind::text).sorted().collect(Collectors.joining(" or ")));
    }
    leaveOutUnusedAuditLog(translation);
    others.stream()
        .filter(PASSED_ON::contains)
        .forEach(kind -> translation.withoutMeaning().add("all of " + kind));
    KubeletDocument.translate(kubelet, translation);
    return translation;
  }

  /** Kubernetes accepts an audit log without a policy, and writes nothing to it. */
  private static void leaveOutUnusedAuditLog(Translation translation) {
    if (translation.flags().stream()
            .noneMatch(flag -> flag.value().startsWith("audit-policy-file="))
        && translation.flags().removeIf(flag -> flag.value().startsWith("audit-log-path="))) {
      translation.withoutMeaning().add("ClusterConfiguration.apiServer.extraArgs.audit-log-path");
    }
  }

  /** Translates the fields of one document. */
  private record Walk(KubeadmKind kind, Translation translation) {
    private static final Set<String> ARGUMENTS = Set.of("extraArgs", "kubeletExtraArgs");

    void begin(JsonObject document) {
      document.remove("apiVersion");
      document.remove("kind");
      if (kind == KubeadmKind.JOIN) {
        prepareJoin(document);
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
      if (value != null && text != null && addArgument(path, text) || isNothing(value)) {
        return;
      }
      var flag = kind.flag(path);
      if (flag.isPresent() && value instanceof JsonArray list) {
        list.strings().forEach(one -> add(flag.get(), one));
      } else if (flag.isPresent() && text != null) {
        add(flag.get(), text);
      } else if (value instanceof JsonObject object) {
        object.forEach((key, inner) -> visit(path.isEmpty() ? key : path + "." + key, inner));
      } else if (value instanceof JsonArray list && text == null) {
        for (int i = 0; i < list.size(); i++) {
          if (isArguments(path) && list.get(i) instanceof JsonObject argument) {
            visit(path + "." + argument.string("name", ""), argument.get("value"));
          } else {
            visit(path + "[" + i + "]", list.get(i));
          }
        }
      } else if (!KubeadmKind.isAsItIs(path, String.valueOf(text))) {
        String whole = kind.text() + "." + path;
        (kind.isWithoutMeaning(path) ? translation.withoutMeaning() : translation.unknown())
            .add(whole);
      }
    }

    /** Translates an extraArgs entry, if the component accepts that flag. */
    private boolean addArgument(String path, String value) {
      int dot = path.lastIndexOf('.');
      String name = path.substring(dot + 1);
      Optional<ComponentRole> role =
          ComponentRole.atKubeadmPath(path.substring(0, Math.max(dot, 0)))
              .filter(one -> one.accepts(name));
      role.ifPresent(one -> add(one.flag(), name + "=" + value));
      return role.isPresent();
    }

    private void add(String flag, String value) {
      translation.flags().add(new Translation.Flag(flag, value));
    }

    private static boolean isArguments(String path) {
      return ARGUMENTS.contains(path.substring(path.lastIndexOf('.') + 1));
    }

    /** Returns whether this is a value that kubeadm writes for an unset field. */
    private static boolean isNothing(@Nullable Object value) {
      return switch (value) {
        case null -> true;
        case JsonObject object -> object.isEmpty();
        case JsonArray list -> list.isEmpty();
        default -> value.equals(false) || value.equals("");
      };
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
