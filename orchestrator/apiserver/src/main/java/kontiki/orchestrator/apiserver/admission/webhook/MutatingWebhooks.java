package kontiki.orchestrator.apiserver.admission.webhook;

import java.util.List;
import kontiki.orchestrator.api.catalog.ResourceType;
import kontiki.orchestrator.api.patch.JsonPatch;
import kontiki.orchestrator.api.patch.PatchException;
import kontiki.orchestrator.api.schema.TypeMismatchException;
import kontiki.orchestrator.api.tree.JsonArray;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.apiserver.admission.AdmissionPlugin;
import kontiki.orchestrator.apiserver.admission.AdmissionRequest;
import kontiki.orchestrator.apiserver.admission.Reinvocation;
import kontiki.orchestrator.apiserver.admission.matching.Matcher;
import kontiki.orchestrator.apiserver.admission.matching.Shown;
import kontiki.orchestrator.apiserver.admission.webhook.Review.Verdict;
import kontiki.orchestrator.apiserver.cache.WatchCache;
import kontiki.orchestrator.apiserver.outbound.Callouts;
import kontiki.orchestrator.apiserver.status.Failures;

/**
 * Calls the matching webhooks of all MutatingWebhookConfigurations in sequence. Each sees the
 * output of the previous ones and can mutate or deny the object. Server-managed metadata cannot be
 * changed. Thread-safe.
 */
public final class MutatingWebhooks implements AdmissionPlugin {
  private final Webhooks webhooks;
  private final Chooser chooser;
  private final Interview interview;

  private MutatingWebhooks(Webhooks webhooks, Chooser chooser, Interview interview) {
    this.webhooks = webhooks;
    this.chooser = chooser;
    this.interview = interview;
  }

  static MutatingWebhooks of(WatchCache configurations, Chooser chooser, Callouts callouts) {
    return new MutatingWebhooks(new Webhooks(configurations), chooser, new Interview(callouts));
  }

  @Override
  public String name() {
    return "MutatingAdmissionWebhook";
  }

  @Override
  public void admit(AdmissionRequest request) {
    List<Webhook> all = webhooks.all();
    if (all.isEmpty() || Matcher.isExempt(request)) {
      return;
    }
    Reinvocation reinvocation = request.reinvocation();
    reinvocation.beginWebhooks(request.object());
    for (Webhook webhook : all) {
      ResourceType as = chooser.choose(webhook, request);
      if (as != null && reinvocation.calls(webhook.id())) {
        boolean changed = ask(webhook, request, as);
        reinvocation.called(webhook.id(), webhook.reinvoked(), changed);
      }
    }
    reinvocation.endWebhooks(request.object());
  }

  /** Calls a webhook and returns whether it changed the object. */
  private boolean ask(Webhook webhook, AdmissionRequest request, ResourceType as) {
    Shown shown = new Shown(request, as);
    Verdict verdict = interview.ask(webhook, shown);
    if (verdict == null) {
      return false;
    }
    Interview.heed(webhook, request, verdict);
    JsonArray patch = verdict.patch();
    if (patch == null) {
      return false;
    }
    JsonObject object = shown.object();
    if (object == null) {
      throw Failures.internal(
          "admission webhook \""
              + webhook.name()
              + "\" attempted to modify the object, which is not supported for this operation");
    }
    try {
      return shown.replace(JsonPatch.apply(object, patch));
    } catch (PatchException | TypeMismatchException e) {
      throw Failures.internal(
          "the patch from admission webhook \""
              + webhook.name()
              + "\" cannot be applied to the object: "
              + e.getMessage());
    }
  }
}
