package kontiki.orchestrator.apiserver.admission;

import java.util.List;

/** The admission plugins, in execution order. Immutable. */
public record AdmissionChain(List<AdmissionPlugin> plugins) {

  public AdmissionChain {
    plugins = List.copyOf(plugins);
  }

  /** Runs every plugin's mutating phase, and repeats it once if a webhook changed the object. */
  public void admit(AdmissionRequest request) {
    plugins.forEach(plugin -> plugin.admit(request));
    if (request.reinvocation().beginSecondPass()) {
      plugins.forEach(plugin -> plugin.admit(request));
    }
  }

  public void validate(AdmissionRequest request) {
    for (AdmissionPlugin plugin : plugins) {
      plugin.validate(request);
    }
  }
}
