package kontiki.orchestrator.objects.volume;

import java.util.Locale;
import kontiki.base.Internal;

/** What a node's disk can be filled with, besides what Kontiki knows nothing about. */
@Internal
public enum DiskPart {
  VOLUMES("volumes"),
  /** The data of deleted and replaced volumes, and the copies that moves make. */
  KEPT("kept data"),
  /** The images, and what containers have written outside their volumes. */
  IMAGES("images"),
  LOGS("logs"),
  DATASTORE("the datastore");

  private final String description;

  DiskPart(String description) {
    this.description = description;
  }

  /** Returns its name in JSON. */
  public String key() {
    return name().toLowerCase(Locale.ROOT);
  }

  public String description() {
    return description;
  }
}
