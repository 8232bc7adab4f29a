package kontiki.orchestrator.apiserver.conformance;

import java.util.List;
import java.util.Locale;
import kontiki.orchestrator.api.tree.JsonObject;

/**
 * A CRD that a test creates in its own API group.
 *
 * @param name the kind; the plural is its lower-case form plus "s"
 */
record TestCrd(ApiFixture api, String group, String name) {
  static final String CRDS =
      ApiFixture.clusterPath("apiextensions.k8s.io/v1/customresourcedefinitions");

  /** A schema that accepts any object. */
  static final String PERMISSIVE_SCHEMA =
      "'type':'object','x-kubernetes-preserve-unknown-fields':true";

  /** A schema with a required field, a list and a description. */
  static final String STRICT_SCHEMA =
      "'type':'object','description':'Foo CRD for"
          + " Testing','properties':{'spec':{'type':'object','description':'Specification of"
          + " Foo','properties':{'bars':{'type':'array','description':'List of Bars and their"
          + " specs.','items':{'type':'object',"
          + "'required':['name'],'properties':{'name':{'type':'string','description':'Name of"
          + " Bar.'},'age':{'type':'string','description':'Age of Bar.'}}}}}}}";

  /** Returns a CRD with a kind and group unique to the test, so that kubectl finds no other. */
  static TestCrd of(ApiFixture api, String name) {
    String number = api.namespace().replaceAll("[^0-9]", "");
    return new TestCrd(api, api.namespace() + ".example.com", name + number);
  }

  /** Creates the CRD and waits until it is served. */
  TestCrd create(String... versions) throws Exception {
    api.create(CRDS, definition(versions));
    awaitServed(1);
    return this;
  }

  /** Returns the fields of the CRD. */
  String definition(String... versions) {
    return ("'metadata':{'name':'%1$s.%2$s','labels':{'test':'%4$s'}},'spec':{'group':'%2$s',"
            + "'scope':'Namespaced','names':{'plural':'%1$s','kind':'%3$s'},'versions':[%5$s]}")
        .formatted(plural(), group, name, api.namespace(), String.join(",", versions));
  }

  static String version(String name, boolean storage, String schema) {
    return "{'name':'%s','served':true,'storage':%s,'schema':{'openAPIV3Schema':{%s}}}"
        .formatted(name, storage, schema);
  }

  String plural() {
    return name.toLowerCase(Locale.ROOT) + "s";
  }

  String crdPath() {
    return CRDS + "/" + plural() + "." + group;
  }

  /** Returns the path of its custom resources. */
  String path(String version) {
    return api.namespacedPath(group + "/" + version + "/" + plural());
  }

  /** Returns a custom resource with additional fields, given as JSON with single quotes. */
  String object(String version, String object, String fields) {
    return "{'apiVersion':'%s/%s','kind':'%s','metadata':{'name':'%s'}%s}"
        .formatted(group, version, name, object, fields);
  }

  /** Waits until the server serves a generation of the CRD. */
  void awaitServed(long generation) throws Exception {
    api.client()
        .await(
            CRDS + "?fieldSelector=metadata.name%3D" + plural() + "." + group,
            event -> {
              JsonObject status = event.objectAt("object", "status");
              return status != null
                  && status.integer("observedGeneration", 0) >= generation
                  && isEstablished(status.objects("conditions"));
            });
  }

  private static boolean isEstablished(List<JsonObject> conditions) {
    return conditions.stream()
        .anyMatch(each ->
            "Established".equals(each.string("type")) && "True".equals(each.string("status")));
  }
}
