package kontiki.node.setup.maintenance.backup.restore;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Base64;
import java.util.Set;
import java.util.regex.Pattern;
import kontiki.orchestrator.api.tree.JsonArray;
import kontiki.orchestrator.api.tree.JsonObject;
import org.jspecify.annotations.Nullable;

/**
 * Points a copy's references to its namespace at the copy, so that neither its pods nor its tools
 * act on the original. Pure.
 *
 * @param source the namespace in the backup
 * @param target the namespace of the copy
 * @param services the names of its Services
 */
record NamespaceRenamer(String source, String target, Set<String> services) {
  private static final Pattern SHORT_SERVICE_NAME =
      Pattern.compile("(?<![\\w-])([a-z0-9-]++)\\.([a-z0-9-]++)(?![\\w.])");

  /**
   * Changes an object in place: each field that names a namespace, such as {@code targetNamespace},
   * each name of a Service, such as {@code db.shop.svc} or {@code db.shop}, and the user and group
   * names of its ServiceAccounts.
   */
  void rename(JsonObject object) {
    if (object.string("kind", "").equals("Secret")) {
      JsonObject data = object.objectOrEmpty("data");
      for (String key : data.keys()) {
        byte[] bytes = Base64.getDecoder().decode(data.string(key, "").replaceAll("[\\r\\n]", ""));
        String text = new String(bytes, StandardCharsets.UTF_8);
        // A change would damage a binary value.
        if (Arrays.equals(text.getBytes(StandardCharsets.UTF_8), bytes)) {
          byte[] renamed = renameText(key, text).getBytes(StandardCharsets.UTF_8);
          data.put(key, Base64.getEncoder().encodeToString(renamed));
        }
      }
    }
    var _ = renameValue("", object);
  }

  private @Nullable Object renameValue(String field, @Nullable Object value) {
    switch (value) {
      case String text -> {
        return renameText(field, text);
      }
      case JsonArray items -> items.replaceAll(item -> renameValue(field, item));
      case JsonObject fields -> {
        for (int i = 0; i < fields.size(); i++) {
          // A variable and a selector's requirement have their subject in another field.
          String subject =
              switch (fields.keyAt(i)) {
                case "value" -> fields.string("name", "");
                case "values" -> fields.string("key", "");
                default -> fields.keyAt(i);
              };
          fields.setValueAt(i, renameValue(subject, fields.valueAt(i)));
        }
      }
      case null, default -> {}
    }
    return value;
  }

  private String renameText(String field, String text) {
    if (text.equals(source)) {
      return field.matches("(?i).*namespaces?|kubernetes\\.io/metadata\\.name") ? target : text;
    }
    if (!text.contains(source)) {
      return text;
    }
    String renamed =
        text.replaceAll("(?<=\\.)" + source + "(?=\\.svc(?![a-z0-9-]))", target)
            .replaceAll("(?<=system:serviceaccounts?:)" + source + "(?![a-z0-9-])", target);
    // A short name such as db.shop can also be that of an object, or a label's value.
    return text.matches("[\\w.-]+") && !field.matches("(?i).*(host|server|addr|url|endpoint).*")
        ? renamed
        : SHORT_SERVICE_NAME
            .matcher(renamed)
            .replaceAll(match ->
                services.contains(match.group(1)) && match.group(2).equals(source)
                    ? "$1." + target
                    : "$0");
  }
}
