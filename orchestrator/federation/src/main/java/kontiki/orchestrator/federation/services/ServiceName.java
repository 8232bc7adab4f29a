package kontiki.orchestrator.federation.services;

import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.api.value.Names;
import kontiki.orchestrator.federation.api.ObjectFields;

/** Identifies a multi-cluster Service, which has the same namespace and name in all clusters. */
record ServiceName(String namespace, String name) {
  /** On each object of an import: the ServiceImport's name. The cluster DNS reads it. */
  static final String LABEL = "multicluster.kubernetes.io/service-name";

  static ServiceName of(JsonObject object) {
    return new ServiceName(ObjectFields.namespace(object), ObjectFields.name(object));
  }

  boolean isValid() {
    return Names.dnsLabel(namespace).isEmpty() && Names.dnsLabel(name).isEmpty();
  }

  @Override
  public String toString() {
    return namespace + "/" + name;
  }
}
