package kontiki.pki.ca.internal.files;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import kontiki.base.files.FileErrors;
import kontiki.base.files.KubeconfigDocument;
import kontiki.pki.ca.CertificateKeyPair;
import kontiki.pki.ca.Pem;
import kontiki.pki.ca.PkiException;
import kontiki.pki.ca.TextFiles;
import kontiki.pki.ca.YamlFiles;
import org.jspecify.annotations.Nullable;

/** Extracts the certificates and keys from a kubeconfig, and generates kubeconfigs. Immutable. */
public record KubeconfigCertificates(List<Section> sections) {
  /** A cluster or user entry: its heading, and its certificates and keys, which may be empty. */
  public record Section(String title, String pem) {}

  /**
   * Parses a kubeconfig.
   *
   * @param directory the base for relative paths
   * @return empty if the text is not a kubeconfig
   * @throws PkiException if a referenced file cannot be read, or a data field is not base64
   */
  public static Optional<KubeconfigCertificates> parse(String text, Path directory) {
    Object tree;
    try {
      tree = YamlFiles.parse(text);
    } catch (IllegalArgumentException notYaml) {
      return Optional.empty();
    }
    if (!(tree instanceof Map<?, ?> document) || !"Config".equals(document.get("kind"))) {
      return Optional.empty();
    }
    List<Section> sections = new ArrayList<>();
    for (Map<?, ?> entry : entries(document.get("clusters"))) {
      if (entry.get("cluster") instanceof Map<?, ?> cluster) {
        String title = "cluster " + entry.get("name") + " at " + cluster.get("server");
        sections.add(new Section(title, pem(cluster, "certificate-authority", directory)));
      }
    }
    for (Map<?, ?> entry : entries(document.get("users"))) {
      if (entry.get("user") instanceof Map<?, ?> user) {
        sections.add(
            new Section(
                "user " + entry.get("name") + describeAuthMethod(user),
                pem(user, "client-certificate", directory) + pem(user, "client-key", directory)));
      }
    }
    return Optional.of(new KubeconfigCertificates(List.copyOf(sections)));
  }

  private static String describeAuthMethod(Map<?, ?> user) {
    if (user.containsKey("token") || user.containsKey("tokenFile")) {
      return ", authenticates with a token";
    }
    return user.containsKey("exec") ? ", authenticates with an exec plugin" : "";
  }

  private static List<Map<?, ?>> entries(@Nullable Object section) {
    List<Map<?, ?>> entries = new ArrayList<>();
    for (Object one : section instanceof List<?> list ? list : List.of()) {
      if (one instanceof Map<?, ?> entry) {
        entries.add(entry);
      }
    }
    return entries;
  }

  private static String pem(Map<?, ?> from, String field, Path directory) {
    if (from.get(field + "-data") instanceof String data) {
      try {
        return new String(Base64.getMimeDecoder().decode(data), StandardCharsets.ISO_8859_1) + "\n";
      } catch (IllegalArgumentException e) {
        throw new PkiException("the kubeconfig's " + field + "-data is not base64", e);
      }
    }
    if (from.get(field) instanceof String path && !path.isEmpty()) {
      try {
        return TextFiles.readPem(directory.resolve(path)) + "\n";
      } catch (IOException e) {
        throw new PkiException(
            "cannot read a file referenced by the kubeconfig: " + FileErrors.message(e), e);
      }
    }
    return "";
  }

  /**
   * Generates a kubeconfig with one cluster, user and context, and embedded certificates.
   *
   * @param namespace the context's default namespace; empty for none
   */
  public static String write(
      String name, String server, String namespace, String ca, CertificateKeyPair user) {
    String chain = user.chain().stream().map(Pem::encode).collect(Collectors.joining());
    Map<String, Object> document =
        KubeconfigDocument.of(name, name, server, ca, chain, Pem.encode(user.key()));
    if (!namespace.isEmpty()) {
      Map<String, Object> context =
          new TreeMap<>(Map.of("cluster", name, "namespace", namespace, "user", name));
      document.put("contexts", List.of(KubeconfigDocument.entry(name, "context", context)));
    }
    return KubeconfigDocument.yaml(document);
  }
}
