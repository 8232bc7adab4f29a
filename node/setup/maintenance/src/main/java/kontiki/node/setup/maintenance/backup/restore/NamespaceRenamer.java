package kontiki.node.setup.maintenance.backup.restore;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Base64;
import kontiki.orchestrator.api.tree.JsonArray;
import kontiki.orchestrator.api.tree.JsonObject;
import org.jspecify.annotations.Nullable;

/**
 * Points a copy's references to its namespace at the copy, so that neither its pods nor its tools
 * act on the original. Pure.
 *
 * @param source the namespace in the backup
 * @param target the namespace of the copy
 */
record NamespaceRenamer(String source, String target) {
  /**
   * Changes an object in place: each field that names a namespace, such as {@code targetNamespace},
   * and each name of a Service, such as {@code db.shop.svc}.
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
    return text.contains(source + ".svc")
        ? text.replaceAll("(?<=\\.)" + source + "(?=\\.svc(?![a-z0-9-]))", target)
        : text;
  }
}
