package io.flotilla.client;

import io.flotilla.base.call.Endpoints;
import io.flotilla.client.handoff.PendingWork;

/** What the calls to the controller and to replicas use of one {@link ClientCore}. */
record Maintenance(ClientSeams seams, Endpoints controllers, PendingWork pending) {}
