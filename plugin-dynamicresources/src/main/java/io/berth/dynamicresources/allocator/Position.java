package io.berth.dynamicresources.allocator;

/**
 * The request for which a search chooses its next device. All earlier requests are complete, and all later ones are open.
 *
 * @param claim the index of the claim
 * @param request the index of the request in its claim
 * @param alternative the index of the alternative that is being tried, or 0
 * @param chosen the number of devices that the request has already
 */
record Position(int claim, int request, int alternative, int chosen) {}
