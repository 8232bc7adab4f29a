package kontiki.integration.volumes;

/** A mistake that the simulation has to notice. */
enum PlantedFault {
  SKIPS_FILE_SYNC,
  SKIPS_DIRECTORY_SYNC,
  SKIPS_LAST_PASS,
  IGNORES_MOUNTS
}
