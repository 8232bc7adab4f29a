package kontiki.orchestrator.controllers;

import io.fabric8.kubernetes.api.model.HasMetadata;
import kontiki.orchestrator.client.Events;

/** Discards events. */
public final class NoOpEvents implements Events {
  @Override
  public void normal(HasMetadata about, String reason, String message) {}

  @Override
  public void warning(HasMetadata about, String reason, String message) {}
}
