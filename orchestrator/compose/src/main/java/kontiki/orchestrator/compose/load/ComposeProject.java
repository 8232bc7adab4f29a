package kontiki.orchestrator.compose.load;

import java.nio.file.Path;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.function.UnaryOperator;
import kontiki.orchestrator.api.tree.JsonObject;

/**
 * A loaded project.
 *
 * @param model the selected services, each after its dependencies, and the resources that they use
 * @param fullModel all services and resources, including those that were not selected
 */
public record ComposeProject(
    ComposeNode model, Path directory, Map<String, String> variables, ComposeNode fullModel) {
  /** Holds the name of a one-off container. No file can set it, because it is not in the schema. */
  public static final String ONE_OFF_KEY = "one-off";

  /** Returns the project with a service replaced by a one-off container of that service. */
  public ComposeProject withOneOff(String service, String name) {
    UnaryOperator<ComposeNode> mark =
        root ->
            root.update("services", all -> all.update(service, own -> own.with(ONE_OFF_KEY, name)));
    return new ComposeProject(mark.apply(model), directory, variables, mark.apply(fullModel));
  }

  /** Returns the project with some keys of a service replaced. */
  public ComposeProject withServiceKeys(String service, JsonObject keys) {
    ComposeNode changed = allServices().get(service);
    for (String key : keys.keys()) {
      changed = changed.with(key, ComposeNode.of(changed.get(key).location(), keys.get(key)));
    }
    ComposeNode result = changed;
    UnaryOperator<ComposeNode> replace =
        root -> root.update("services", all -> all.update(service, _ -> result));
    return new ComposeProject(replace.apply(model), directory, variables, replace.apply(fullModel));
  }

  public ComposeNode allServices() {
    return fullModel.get("services");
  }

  /** Fails unless the files have a service, under any profile. */
  public void checkService(String name) {
    ServiceSelector.checkDefined(allServices(), name);
  }

  public String name() {
    return model.get("name").text();
  }

  public Map<String, ComposeNode> services() {
    return model.get("services").entries();
  }

  /** Returns the name of the image that a service runs or builds. */
  public String image(String service) {
    return allServices()
        .get(service, "image")
        .text(name() + "-" + service.toLowerCase(Locale.ROOT));
  }

  /** Returns the model with dollar signs doubled, so that it can be loaded again. */
  public JsonObject toJson() {
    return (JsonObject) Objects.requireNonNull(model.toJson(text -> text.replace("$", "$$")));
  }

  /** Omits the variables, which may be secret. */
  @Override
  public String toString() {
    return name();
  }
}
