package kontiki.orchestrator.compose.load;

import java.nio.file.Path;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import kontiki.orchestrator.api.tree.JsonObject;

/**
 * A loaded project.
 *
 * @param model the selected services, each after its dependencies, and the resources that they use
 * @param fullModel all services and resources, including those that were not selected
 */
public record ComposeProject(
    ComposeNode model, Path directory, Map<String, String> variables, ComposeNode fullModel) {
  public ComposeNode allServices() {
    return fullModel.get("services");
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
