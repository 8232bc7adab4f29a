package kontiki.orchestrator.api.defaults;

import kontiki.orchestrator.api.tree.JsonObject;

/** Sets the defaults of Jobs and CronJobs. */
final class JobDefaults {
  private JobDefaults() {}

  static void job(JsonObject job) {
    JsonObject spec = job.ensureObject("spec");
    if (spec.get("completions") == null && spec.get("parallelism") == null) {
      spec.put("completions", 1);
    }
    FieldDefaulter.setIfNull(spec, "parallelism", 1);
    boolean perIndex = spec.get("backoffLimitPerIndex") != null;
    FieldDefaulter.setIfNull(spec, "backoffLimit", perIndex ? Integer.MAX_VALUE : 6);
    // A new Job with a generated selector gets its labels after the template has the generated
    // ones.
    if (spec.bool("manualSelector") || job.at("metadata", "creationTimestamp") != null) {
      FieldDefaulter.copyIfEmpty(
          job.ensureObject("metadata"), "labels", spec.objectAt("template", "metadata", "labels"));
    }
    FieldDefaulter.setIfNull(spec, "completionMode", "NonIndexed");
    FieldDefaulter.setIfNull(spec, "suspend", false);
    FieldDefaulter.setIfNull(spec, "manualSelector", false);
    JsonObject failurePolicy = spec.object("podFailurePolicy");
    FieldDefaulter.setIfNull(
        spec, "podReplacementPolicy", failurePolicy == null ? "TerminatingOrFailed" : "Failed");
    failurePolicy(spec);
    PodDefaults.template(spec.object("template"));
  }

  private static void failurePolicy(JsonObject jobSpec) {
    FieldDefaulter.clearIfEmpty(jobSpec.object("podFailurePolicy"), "rules");
    for (JsonObject rule : jobSpec.objectOrEmpty("podFailurePolicy").objects("rules")) {
      for (JsonObject pattern : rule.objects("onPodConditions")) {
        FieldDefaulter.setIfEmpty(pattern, "status", "True");
      }
    }
  }

  static void cronJob(JsonObject cronJob) {
    JsonObject spec = cronJob.ensureObject("spec");
    FieldDefaulter.setIfEmpty(spec, "concurrencyPolicy", "Allow");
    FieldDefaulter.setIfNull(spec, "suspend", false);
    FieldDefaulter.setIfNull(spec, "successfulJobsHistoryLimit", 3);
    FieldDefaulter.setIfNull(spec, "failedJobsHistoryLimit", 1);
    JsonObject jobSpec = spec.ensureObject("jobTemplate").ensureObject("spec");
    failurePolicy(jobSpec);
    PodDefaults.template(jobSpec.object("template"));
  }
}
