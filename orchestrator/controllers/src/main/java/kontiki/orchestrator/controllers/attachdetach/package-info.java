/** Attaches volumes to the nodes whose pods need them, and detaches them afterwards. */
@org.jspecify.annotations.NullMarked
package kontiki.orchestrator.controllers.attachdetach;
