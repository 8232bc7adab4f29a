package kontiki.orchestrator.apiserver.registry;

import java.util.List;

/** The strategy for workloads that run pods from a template. */
record WorkloadStrategy(boolean orphansByDefault, List<String> generationMetadata)
    implements ResourceStrategy {
  @Override
  public boolean hasGeneration() {
    return true;
  }
}
