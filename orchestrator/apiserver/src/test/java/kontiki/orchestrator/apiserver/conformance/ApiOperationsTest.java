package kontiki.orchestrator.apiserver.conformance;

import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Tests the kinds whose conformance test only exercises every verb. */
@ExtendWith(ConformanceServer.class)
class ApiOperationsTest {
  private static final String CONDITION =
      "'conditions':[{'type':'Patched','status':'False','reason':'PatchStatus',"
          + "'message':'by the test','lastTransitionTime':'2030-01-01T00:00:00Z'}]";

  private static final String POLICY =
      "'spec':{'matchConstraints':{'resourceRules':[{'apiGroups':['apps'],'apiVersions':['v1'],"
          + "'operations':['CREATE'],'resources':['deployments']}]},%s}";

  private static final String BINDING = "'spec':{'policyName':'replicalimit.example.com'%s}";

  private static final String JOB =
      "'template':{'spec':{'restartPolicy':'OnFailure',"
          + "'containers':[{'name':'c','image':'example.com/c:1'}]}}";

  @Test
  @DisplayName("API priority and fairness should support FlowSchema API operations")
  void flowSchemas(Api api) throws Exception {
    Operations.of(
            "flowcontrol.apiserver.k8s.io/v1/flowschemas",
            "'spec':{'matchingPrecedence':10000,'priorityLevelConfiguration':{'name':'global-default'},"
                + "'distinguisherMethod':{'type':'ByUser'},'rules':[{"
                + "'subjects':[{'kind':'User','user':{'name':'example-e2e-non-existent'}}],"
                + "'nonResourceRules':[{'verbs':['get'],'nonResourceURLs':['*']}]}]}")
        .withStatusAlone(CONDITION)
        .check(api);
  }

  @Test
  @DisplayName("API priority and fairness should support PriorityLevelConfiguration API operations")
  void priorityLevels(Api api) throws Exception {
    Operations.of(
            "flowcontrol.apiserver.k8s.io/v1/prioritylevelconfigurations",
            "'spec':{'type':'Limited','limited':{'nominalConcurrencyShares':2,"
                + "'limitResponse':{'type':'Reject'}}}")
        .withStatusAlone(CONDITION)
        .check(api);
  }

  @Test
  @DisplayName("MutatingAdmissionPolicy should support MutatingAdmissionPolicy API operations")
  void mutatingPolicies(Api api) throws Exception {
    String mutations =
        "'reinvocationPolicy':'Never','mutations':[{'patchType':'ApplyConfiguration',"
            + "'applyConfiguration':{'expression':'Object{spec: Object.spec{replicas: 1}}'}}]";
    Operations.of(
            "admissionregistration.k8s.io/v1/mutatingadmissionpolicies",
            POLICY.formatted(mutations))
        .check(api);
  }

  @Test
  @DisplayName(
      "MutatingAdmissionPolicy should support MutatingAdmissionPolicyBinding API operations")
  void mutatingPolicyBindings(Api api) throws Exception {
    Operations.of(
            "admissionregistration.k8s.io/v1/mutatingadmissionpolicybindings",
            BINDING.formatted(""))
        .check(api);
  }

  @Test
  @DisplayName("ValidatingAdmissionPolicy should support ValidatingAdmissionPolicy API operations")
  void validatingPolicies(Api api) throws Exception {
    Operations.of(
            "admissionregistration.k8s.io/v1/validatingadmissionpolicies",
            POLICY.formatted("'validations':[{'expression':'object.spec.replicas <= 100'}]"))
        .withStatusAlone(CONDITION)
        .thatAreObserved()
        .check(api);
  }

  @Test
  @DisplayName(
      "ValidatingAdmissionPolicy should support ValidatingAdmissionPolicyBinding API operations")
  void validatingPolicyBindings(Api api) throws Exception {
    Operations.of(
            "admissionregistration.k8s.io/v1/validatingadmissionpolicybindings",
            BINDING.formatted(",'validationActions':['Deny']"))
        .check(api);
  }

  @Test
  @DisplayName("CronJob should support CronJob API operations")
  void cronJobs(Api api) throws Exception {
    Operations.of(
            "batch/v1/cronjobs",
            "'spec':{'schedule':'*/1 * * * *','concurrencyPolicy':'Allow',"
                + "'jobTemplate':{'spec':{"
                + JOB
                + "}}}")
        .withStatus("'lastScheduleTime':'2030-01-01T00:00:00Z'")
        .check(api);
  }

  @Test
  @DisplayName("Certificates API should support CSR API operations")
  void signingRequests(Api api) throws Exception {
    SigningRequests.operations(api).check(api);
    SigningRequests.approve(api);
  }

  @Test
  @DisplayName("EndpointSlice should support creating EndpointSlice API operations")
  void endpointSlices(Api api) throws Exception {
    Operations.of(
            "discovery.k8s.io/v1/endpointslices",
            "'addressType':'IPv4','endpoints':[{'addresses':['1.2.3.4'],'conditions':{'ready':true}}],"
                + "'ports':[{'name':'http','port':80}]")
        .check(api);
  }

  @Test
  @DisplayName("Ingress API should support creating Ingress API operations")
  void ingresses(Api api) throws Exception {
    Operations.of(
            "networking.k8s.io/v1/ingresses",
            "'spec':{'defaultBackend':{'service':{'name':'default-backend','port':{'number':80}}}}")
        .withStatus("'loadBalancer':{'ingress':[{'ip':'169.1.1.1'}]}")
        .check(api);
  }

  @Test
  @DisplayName("IngressClass API should support creating IngressClass API operations")
  void ingressClasses(Api api) throws Exception {
    Operations.of(
            "networking.k8s.io/v1/ingressclasses", "'spec':{'controller':'example.com/controller'}")
        .check(api);
  }

  @Test
  @DisplayName("ServiceCIDR and IPAddress API should support IPAddress API operations")
  void addresses(Api api) throws Exception {
    Operations.of(
            "networking.k8s.io/v1/ipaddresses",
            "'spec':{'parentRef':{'group':'','resource':'services','namespace':'default','name':'a'}}")
        .named("192.168.2.1", "192.168.2.2", "192.168.2.3")
        .check(api);
  }

  @Test
  @DisplayName("ServiceCIDR and IPAddress API should support ServiceCIDR API operations")
  void serviceRanges(Api api) throws Exception {
    Operations.of("networking.k8s.io/v1/servicecidrs", "'spec':{'cidrs':['10.51.0.0/24']}")
        .withStatusAlone(CONDITION)
        .check(api);
  }

  @Test
  @DisplayName("Lease lease API should be available")
  void leases(Api api) throws Exception {
    Operations.of(
            "coordination.k8s.io/v1/leases",
            "'spec':{'holderIdentity':'holder','leaseDurationSeconds':30,'leaseTransitions':0,"
                + "'acquireTime':'2030-01-01T00:00:00.000000Z','renewTime':'2030-01-01T00:00:05.000000Z'}")
        .check(api);
  }

  @Test
  @DisplayName("RuntimeClass should support RuntimeClasses API operations")
  void runtimeClasses(Api api) throws Exception {
    Operations.of("node.k8s.io/v1/runtimeclasses", "'handler':'conformance'").check(api);
  }

  @Test
  @DisplayName("[DRA] CRUD Tests resource.k8s.io/v1 DeviceClass")
  void deviceClasses(Api api) throws Exception {
    Operations.of(
            "resource.k8s.io/v1/deviceclasses",
            "'spec':{'selectors':[{'cel':{'expression':'device.driver == \\'example.com\\''}}]}")
        .check(api);
  }

  private static final String CLAIM =
      "'devices':{'requests':[{'name':'req','exactly':{'deviceClassName':'example.com'}}]}";

  @Test
  @DisplayName("[DRA] CRUD Tests resource.k8s.io/v1 ResourceClaim")
  void claims(Api api) throws Exception {
    Operations.of("resource.k8s.io/v1/resourceclaims", "'spec':{" + CLAIM + "}")
        .withStatusAlone("'allocation':{'devices':{}}")
        .check(api);
  }

  @Test
  @DisplayName("[DRA] CRUD Tests resource.k8s.io/v1 ResourceClaimTemplate")
  void claimTemplates(Api api) throws Exception {
    Operations.of("resource.k8s.io/v1/resourceclaimtemplates", "'spec':{'spec':{" + CLAIM + "}}")
        .check(api);
  }

  @Test
  @DisplayName("[DRA] CRUD Tests resource.k8s.io/v1 ResourceSlice")
  void slices(Api api) throws Exception {
    Operations.of(
            "resource.k8s.io/v1/resourceslices",
            "'spec':{'driver':'example.com','nodeName':'node-1','pool':{'name':'pool',"
                + "'generation':1,'resourceSliceCount':1},'devices':[{'name':'device-1'}]}")
        .check(api);
  }

  @Test
  @DisplayName("CSIStorageCapacity should support CSIStorageCapacities API operations")
  void storageCapacities(Api api) throws Exception {
    Operations.of(
            "storage.k8s.io/v1/csistoragecapacities",
            "'storageClassName':'fast','capacity':'1Gi','nodeTopology':{'matchLabels':{'a':'b'}}")
        .check(api);
  }
}
