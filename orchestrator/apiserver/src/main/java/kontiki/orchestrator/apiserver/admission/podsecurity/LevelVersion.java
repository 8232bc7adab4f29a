package kontiki.orchestrator.apiserver.admission.podsecurity;

/** A Pod Security level as defined by one Kubernetes 1.x minor version, or {@link #LATEST}. */
record LevelVersion(PodSecurityLevel level, int minor) {
  static final int LATEST = Integer.MAX_VALUE;

  boolean isUnrestricted() {
    return level == PodSecurityLevel.PRIVILEGED;
  }

  /** Returns the message form, such as {@code restricted:latest} or {@code baseline:v1.30}. */
  @Override
  public String toString() {
    return level.text() + ":" + (minor == LATEST ? "latest" : "v1." + minor);
  }
}
