package kontiki.base.files;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.snakeyaml.engine.v2.api.Dump;
import org.snakeyaml.engine.v2.api.DumpSettings;
import org.snakeyaml.engine.v2.common.FlowStyle;

/** Builds and serializes the YAML document of a kubeconfig. Stateless. */
public final class KubeconfigDocument {
  private KubeconfigDocument() {}

  /** Returns a document with one cluster, user and context, and embedded PEM certificates. */
  public static Map<String, Object> of(
      String context, String user, String server, String ca, String certificate, String key) {
    var cluster = pair("server", server, "certificate-authority-data", base64(ca));
    var credentials =
        pair("client-certificate-data", base64(certificate), "client-key-data", base64(key));
    var contextBody = pair("cluster", context, "user", user);
    Map<String, Object> document = pair("apiVersion", "v1", "kind", "Config");
    document.put("clusters", List.of(entry(context, "cluster", cluster)));
    document.put("users", List.of(entry(user, "user", credentials)));
    document.put("contexts", List.of(entry(context, "context", contextBody)));
    document.put("current-context", context);
    return document;
  }

  /** Returns an element of {@code clusters}, {@code users} or {@code contexts}. */
  public static Map<String, Object> entry(String name, String kind, Map<String, Object> body) {
    return pair("name", name, kind, body);
  }

  public static String yaml(Map<String, Object> document) {
    DumpSettings settings = DumpSettings.builder().setDefaultFlowStyle(FlowStyle.BLOCK).build();
    // Empty lists are often one shared object, which would be written with an anchor and aliases.
    Map<String, Object> unshared = new LinkedHashMap<>(document);
    unshared.replaceAll(
        (_, value) -> value instanceof List<?> list ? new ArrayList<>(list) : value);
    return new Dump(settings).dumpToString(unshared);
  }

  private static Map<String, Object> pair(String key1, Object value1, String key2, Object value2) {
    Map<String, Object> map = new LinkedHashMap<>();
    map.put(key1, value1);
    map.put(key2, value2);
    return map;
  }

  private static String base64(String pem) {
    return Base64.getEncoder().encodeToString(pem.getBytes(StandardCharsets.US_ASCII));
  }
}
