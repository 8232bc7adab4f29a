package kontiki.orchestrator.apiserver.admission.podsecurity;

import java.util.Locale;

/** The Pod Security Standards levels, from least to most restrictive. */
enum PodSecurityLevel {
  PRIVILEGED,
  BASELINE,
  RESTRICTED;

  /** Returns the name used in labels and messages. */
  String text() {
    return name().toLowerCase(Locale.ROOT);
  }
}
