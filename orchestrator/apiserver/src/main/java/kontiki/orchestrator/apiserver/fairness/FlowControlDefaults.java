package kontiki.orchestrator.apiserver.fairness;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import kontiki.base.files.ClassPathText;
import kontiki.orchestrator.api.tree.JsonArray;
import kontiki.orchestrator.api.tree.JsonObject;

/** The default priority levels and flow schemas of {@code flow-policy.txt}, in order. Immutable. */
public record FlowControlDefaults(List<DefaultObject> levels, List<DefaultObject> schemas) {
  /** An object with this annotation set to true is updated when a release changes the defaults. */
  public static final String AUTOUPDATE = "apf.kubernetes.io/autoupdate-spec";

  private static final String VERSION = "flowcontrol.apiserver.k8s.io/v1";

  /**
   * A default object.
   *
   * @param required whether it is mandatory, so that its spec is always restored
   * @param object shared; copy it before modifying it
   */
  public record DefaultObject(boolean required, JsonObject object) {
    public String name() {
      return String.valueOf(object.stringAt("metadata", "name"));
    }
  }

  public static FlowControlDefaults read() {
    List<DefaultObject> levels = new ArrayList<>();
    List<DefaultObject> schemas = new ArrayList<>();
    for (String line : ClassPathText.lines(FlowControlDefaults.class, "flow-policy.txt")) {
      if (line.isBlank() || line.startsWith("#")) {
        continue;
      }
      if (line.startsWith("  ")) {
        addRule(schemas.getLast().object(), line.strip().split(" : "));
        continue;
      }
      List<String> words = Arrays.asList(line.split(" "));
      boolean required = words.getFirst().equals("required");
      List<String> rest = required ? words.subList(1, words.size()) : words;
      if (rest.getFirst().equals("level")) {
        levels.add(new DefaultObject(required, level(rest)));
      } else {
        schemas.add(new DefaultObject(required, schema(rest)));
      }
    }
    return new FlowControlDefaults(List.copyOf(levels), List.copyOf(schemas));
  }

  private static JsonObject object(String kind, String name, JsonObject spec) {
    JsonObject metadata =
        JsonObject.of("name", name, "annotations", JsonObject.of(AUTOUPDATE, "true"));
    return JsonObject.of("apiVersion", VERSION, "kind", kind, "metadata", metadata, "spec", spec);
  }

  private static Map<String, String> settings(List<String> words) {
    Map<String, String> settings = new LinkedHashMap<>();
    for (String word : words) {
      int equals = word.indexOf('=');
      if (equals > 0) {
        settings.put(word.substring(0, equals), word.substring(equals + 1));
      }
    }
    return settings;
  }

  private static long number(Map<String, String> settings, String key) {
    return Long.parseLong(String.valueOf(settings.get(key)));
  }

  private static JsonObject level(List<String> words) {
    String kind = "PriorityLevelConfiguration";
    Map<String, String> settings = settings(words);
    if (words.contains("exempt") && settings.isEmpty()) {
      JsonObject exempt = JsonObject.of("nominalConcurrencyShares", 0, "lendablePercent", 0);
      return object(kind, words.get(1), JsonObject.of("type", "Exempt", "exempt", exempt));
    }
    JsonObject response = JsonObject.of("type", "Reject");
    if (settings.containsKey("queues")) {
      response =
          new JsonObject()
              .put("type", "Queue")
              .put(
                  "queuing",
                  JsonObject.of(
                      "queues", number(settings, "queues"),
                      "handSize", number(settings, "hand"),
                      "queueLengthLimit", number(settings, "length")));
    }
    JsonObject limited =
        JsonObject.of(
            "nominalConcurrencyShares", number(settings, "shares"),
            "lendablePercent", number(settings, "lendable"),
            "limitResponse", response);
    return object(kind, words.get(1), JsonObject.of("type", "Limited", "limited", limited));
  }

  private static JsonObject schema(List<String> words) {
    Map<String, String> settings = settings(words);
    JsonObject spec =
        JsonObject.of(
            "priorityLevelConfiguration", JsonObject.of("name", settings.get("level")),
            "matchingPrecedence", number(settings, "precedence"));
    if (settings.containsKey("by")) {
      spec.put("distinguisherMethod", JsonObject.of("type", settings.get("by")));
    }
    JsonArray subjects = new JsonArray();
    for (String word : words.subList(2, words.size())) {
      if (word.contains(":")) {
        subjects.append(subject(word.split(":", 2)));
      }
    }
    spec.put("rules", JsonArray.of(JsonObject.of("subjects", subjects)));
    return object("FlowSchema", words.get(1), spec);
  }

  private static JsonObject subject(String[] kindAndName) {
    String name = kindAndName[1];
    return switch (kindAndName[0]) {
      case "user" -> JsonObject.of("kind", "User", "user", JsonObject.of("name", name));
      case "group" -> JsonObject.of("kind", "Group", "group", JsonObject.of("name", name));
      default -> {
        String[] account = name.split(":");
        yield new JsonObject()
            .put("kind", "ServiceAccount")
            .put("serviceAccount", JsonObject.of("namespace", account[0], "name", account[1]));
      }
    };
  }

  private static void addRule(JsonObject schema, String[] parts) {
    JsonObject rules = schema.ensureObject("spec").objects("rules").getFirst();
    JsonArray verbs = words(parts[0]);
    if (parts.length == 2) {
      rules
          .ensureList("nonResourceRules")
          .append(JsonObject.of("verbs", verbs, "nonResourceURLs", words(parts[1])));
      return;
    }
    JsonObject rule =
        new JsonObject()
            .put("verbs", verbs)
            .put("apiGroups", words(parts[1].equals("core") ? "" : parts[1]))
            .put("resources", words(parts[2]));
    if (parts.length > 3) {
      rule.put("clusterScope", true);
    }
    rules.ensureList("resourceRules").append(rule.put("namespaces", JsonArray.of("*")));
  }

  private static JsonArray words(String text) {
    return JsonArray.copyOf(Arrays.asList(text.split(" ")));
  }
}
