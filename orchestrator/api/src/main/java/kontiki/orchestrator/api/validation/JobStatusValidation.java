package kontiki.orchestrator.api.validation;

import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.api.value.Timestamps;

/**
 * Validates updates to a Job's status (kubernetes, pkg/apis/batch/validation). Most rules apply
 * only when the fields they cover change, so a Job that already violates a rule can still be
 * updated. Has no side effects. An instance validates one update on one thread.
 */
final class JobStatusValidation {
  private static final String FAILURE_TARGET = "FailureTarget";
  private static final String CRITERIA_MET = "SuccessCriteriaMet";

  private final Part status;
  private final JsonObject now;
  private final JsonObject before;
  private final JsonObject spec;
  private final boolean complete;
  private final boolean failed;
  private final boolean completeChanged;
  private final boolean failedChanged;
  private final boolean endChanged;

  private JobStatusValidation(Part job, JsonObject old) {
    this.status = job.part("status");
    this.now = status.fields();
    this.before = Validation.part(old, "status");
    this.spec = job.part("spec").fields();
    this.complete = is(now, "Complete");
    this.failed = is(now, "Failed");
    boolean wasComplete = is(before, "Complete");
    boolean hadFailed = is(before, "Failed");
    this.completeChanged = complete != wasComplete;
    this.failedChanged = failed != hadFailed;
    this.endChanged = (complete || failed) != (wasComplete || hadFailed);
  }

  static void update(Part job, JsonObject old) {
    JobStatusValidation rules = new JobStatusValidation(job, old);
    rules.status.notNegative("active", "succeeded", "failed", "ready", "terminating");
    rules.uncounted();
    rules.times();
    rules.end();
    rules.indexes();
    rules.counts();
    rules.criteria();
    rules.steps();
  }

  private static boolean is(JsonObject status, String condition) {
    return says(status, condition, "True");
  }

  private static boolean says(JsonObject status, String condition, String value) {
    return status.objects("conditions").stream()
        .anyMatch(each ->
            each.string("type", "").equals(condition) && each.string("status", "").equals(value));
  }

  private boolean changed(String name) {
    return !Objects.equals(now.get(name), before.get(name));
  }

  private boolean countChanged(String name) {
    return now.integer(name, 0) != before.integer(name, 0);
  }

  private void conditions(String words) {
    status.invalid("conditions", FieldError.OMITTED, words);
  }

  /** Validates the UIDs of terminated pods that are not yet included in the counters. */
  private void uncounted() {
    Part uncounted = status.part("uncountedTerminatedPods");
    Set<String> seen = new HashSet<>();
    for (String list : List.of("succeeded", "failed")) {
      List<String> uids = uncounted.texts(list);
      for (int i = 0; i < uids.size(); i++) {
        String place = list + "[" + i + "]";
        if (uids.get(i).isEmpty()) {
          uncounted.invalid(place, "", "must not be empty");
        } else if (!seen.add(uids.get(i))) {
          uncounted.duplicate(place, uids.get(i));
        }
      }
    }
  }

  private void times() {
    if ((completeChanged || failedChanged) && complete && failed) {
      conditions("cannot set Complete=True and Failed=true conditions");
    }
    boolean targetChanged = is(now, FAILURE_TARGET) != is(before, FAILURE_TARGET);
    if ((completeChanged || targetChanged) && complete && is(now, FAILURE_TARGET)) {
      conditions("cannot set Complete=True and FailureTarget=true conditions");
    }
    boolean timeChanged = changed("completionTime");
    if ((completeChanged || timeChanged) && !complete && status.has("completionTime")) {
      status.invalid(
          "completionTime",
          status.value("completionTime"),
          "cannot set completionTime when there is no Complete=True condition");
    }
    if ((completeChanged || timeChanged) && complete && !status.has("completionTime")) {
      status.required("completionTime", "completionTime is required for Complete jobs");
    }
    if ((changed("startTime") || timeChanged)
        && status.has("startTime")
        && status.has("completionTime")
        && Timestamps.epochSecond(status.text("completionTime"))
            < Timestamps.epochSecond(status.text("startTime"))) {
      status.invalid(
          "completionTime",
          status.value("completionTime"),
          "must be equal to or after `startTime`");
    }
  }

  /** Validates the terminal conditions and the status of a finished Job. */
  private void end() {
    boolean metChanged = is(now, CRITERIA_MET) != is(before, CRITERIA_MET);
    if ((failedChanged || changed("failedIndexes")) && failed && !is(now, FAILURE_TARGET)) {
      conditions("cannot set Failed=True condition without the FailureTarget=true condition");
    }
    if ((completeChanged || metChanged) && complete && !is(now, CRITERIA_MET)) {
      conditions(
          "cannot set Complete=True condition without the SuccessCriteriaMet=true condition");
    }
    if (!complete && !failed) {
      return;
    }
    if ((endChanged || countChanged("active")) && now.integer("active", 0) > 0) {
      status.invalid("active", status.value("active"), "active>0 is invalid for finished job");
    }
    boolean neverStarts = spec.bool("suspend") && spec.integer("completions", -1) == 0;
    if ((endChanged || changed("startTime")) && !neverStarts && !status.has("startTime")) {
      status.required("startTime", "startTime is required for finished job");
    }
    Part uncounted = status.part("uncountedTerminatedPods");
    if ((endChanged || changed("uncountedTerminatedPods"))
        && !(uncounted.texts("succeeded").isEmpty() && uncounted.texts("failed").isEmpty())) {
      status.invalid(
          "uncountedTerminatedPods", uncounted.fields(), "must be empty for finished job");
    }
  }

  private void indexes() {
    Long completions = spec.integer("completions");
    boolean perIndex = spec.get("backoffLimitPerIndex") != null;
    boolean completedChanged =
        !status.text("completedIndexes").equals(before.string("completedIndexes", ""));
    boolean failedIndexesChanged = changed("failedIndexes");
    String completed = status.text("completedIndexes");
    if (completedChanged && completions != null) {
      formed("completedIndexes", completions);
    }
    if (failedIndexesChanged && completions != null && perIndex) {
      formed("failedIndexes", completions);
    }
    if (completedChanged
        && !completed.isEmpty()
        && !"Indexed".equals(spec.string("completionMode"))) {
      status.invalid(
          "completedIndexes",
          completed,
          "cannot set non-empty completedIndexes when non-indexed completion mode");
    }
    if (failedIndexesChanged && !perIndex && status.has("failedIndexes")) {
      status.invalid(
          "failedIndexes",
          status.value("failedIndexes"),
          "cannot set non-null failedIndexes when backoffLimitPerIndex is null");
    }
    if ((completedChanged || failedIndexesChanged) && completions != null) {
      long common = JobIndexes.common(completed, status.text("failedIndexes"), completions);
      if (common >= 0) {
        status.invalid(
            "failedIndexes",
            status.value("failedIndexes"),
            "failedIndexes and completedIndexes overlap at index: " + common);
      }
    }
  }

  private void formed(String name, long completions) {
    String problem = JobIndexes.problem(status.text(name), completions);
    if (problem != null) {
      status.invalid(name, status.text(name), "error parsing " + name + ": " + problem);
    }
  }

  private void counts() {
    if ((endChanged || changed("terminating"))
        && (complete || failed)
        && now.integer("terminating", 0) > 0) {
      status.invalid(
          "terminating", status.value("terminating"), "terminating>0 is invalid for finished job");
    }
    if (status.has("ready")
        && (changed("ready") || countChanged("active"))
        && now.integer("ready", 0) > now.integer("active", 0)) {
      status.invalid("ready", status.value("ready"), "cannot set more ready pods than active");
    }
  }

  private void criteria() {
    boolean met = is(now, CRITERIA_MET);
    if (met && failed) {
      conditions("cannot set SuccessCriteriaMet=True and Failed=true conditions");
    }
    if (met && is(now, FAILURE_TARGET)) {
      conditions("cannot set SuccessCriteriaMet=True and FailureTarget=true conditions");
    }
    if (!met && complete && spec.get("successPolicy") != null) {
      conditions(
          "cannot set Complete=True for Job with SuccessPolicy unless SuccessCriteriaMet=True");
    }
  }

  /**
   * Rejects updates that revert a terminal condition, decrease a counter or change an immutable
   * timestamp.
   */
  private void steps() {
    for (String end : List.of("Failed", "Complete", FAILURE_TARGET)) {
      if (is(before, end) && !is(now, end)) {
        conditions("cannot disable the terminal " + end + "=True condition");
      }
    }
    if (now.integer("failed", 0) < before.integer("failed", 0)) {
      status.invalid("failed", now.integer("failed", 0), "cannot decrease the failed counter");
    }
    boolean canShrink =
        "Indexed".equals(spec.string("completionMode"))
            && Objects.equals(spec.get("completions"), spec.get("parallelism"));
    if (!canShrink && now.integer("succeeded", 0) < before.integer("succeeded", 0)) {
      status.invalid(
          "succeeded", now.integer("succeeded", 0), "cannot decrease the succeeded counter");
    }
    if (status.has("completionTime")
        && before.get("completionTime") != null
        && changed("completionTime")) {
      status.invalid("completionTime", status.value("completionTime"), Part.IMMUTABLE);
    }
    boolean resumes = is(before, "Suspended") && says(now, "Suspended", "False");
    if (before.get("startTime") != null
        && changed("startTime")
        && !resumes
        && !spec.bool("suspend")) {
      status.invalid(
          "startTime",
          status.value("startTime"),
          "field is immutable for unsuspended job once set");
    }
    if (is(before, CRITERIA_MET) && !is(now, CRITERIA_MET)) {
      conditions("cannot disable the SuccessCriteriaMet=True condition");
    }
    if (is(before, "Complete") && !is(before, CRITERIA_MET) && is(now, CRITERIA_MET)) {
      conditions("cannot set SuccessCriteriaMet=True for Job already has Complete=true conditions");
    }
  }
}
