package io.flotilla.client.admin;

import io.flotilla.base.call.Endpoints;
import io.flotilla.client.handoff.PendingWork;
import io.flotilla.client.host.ClientSeams;

/** What the calls to the controller and to replicas use of one {@code ClientCore}. */
public record Maintenance(ClientSeams seams, Endpoints controllers, PendingWork pending) {}
