package kontiki.e2e.disclosure;

import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import tools.jackson.databind.JsonNode;

/** The fields of an OpenAPI v2 document that name a Secret or expand a variable. */
public final class SecretFields {
  private static final Pattern NAME_OR_TYPE =
      Pattern.compile("(?i)secret|fileKeyRef|serviceAccountTokenProjection");

  private final JsonNode definitions;
  private final Set<String> unused = new TreeSet<>();

  public SecretFields(JsonNode openApi) {
    definitions = openApi.path("definitions");
    definitions.forEachEntry((type, schema) ->
        schema
            .path("properties")
            .forEachEntry((name, field) -> {
              if (NAME_OR_TYPE.matcher(name + field.path("$ref").asString("")).find()
                  || field.path("description").asString("").contains("$(VAR_NAME)")) {
                unused.add(type + "." + name);
              }
            }));
  }

  /** Returns the fields that no object given to {@link #markUsed} has, as {@code TYPE.FIELD}. */
  public Set<String> unused() {
    return new TreeSet<>(unused);
  }

  public void markUsed(JsonNode object) {
    String suffix = "." + object.path("kind").asString();
    definitions.propertyNames().stream()
        .filter(type -> type.endsWith(suffix))
        .forEach(type -> markUsed(type, object));
  }

  private void markUsed(String type, JsonNode value) {
    if (value.isArray()) {
      value.forEach(item -> markUsed(type, item));
    }
    value.forEachEntry((name, child) -> {
      unused.remove(type + "." + name);
      JsonNode field = definitions.path(type).path("properties").path(name);
      String reference =
          (field.has("items") ? field.path("items") : field).path("$ref").asString("");
      markUsed(reference.replace("#/definitions/", ""), child);
    });
  }
}
