package admin

import "github.com/overtime-server/overtime/cluster/internal/base/vocab"

var (
	mStoreAvailable = gauge("store_available", "1 while the store answers and takes writes.")
	mStoreSchema    = gauge("store_schema", "Version of the store's tables, or 0 until it has answered.")
	mStoreSpooled   = gauge("store_spooled", "Results and saves that wait for the store.")
	mStoreLimit     = gauge("store_spool_limit", "Results and saves that can wait for the store.")
	mStoreOldest    = gauge("store_spool_oldest_seconds", "Age of the oldest write that waits for the store.")
	mStoreWritten   = counter("store_writes_total", "Results and saves that the store has taken.")
	mStoreFailed    = counter("store_errors_total", "Store queries that failed or timed out.")
	mStoreBatches   = counter("store_batch_errors_total", "Batches of store queries that failed or timed out.")
	mStoreEntries   = counter("store_entries_refused_total", "Entries that were refused because no save was loaded.")
	mStoreRefused   = counter("store_saves_refused_total", "Saves that were deferred or rejected.")
	mStoreLost      = counter("store_lost_total", "Matches whose last writes were lost because the spool was full.")
	mStoreRetaken   = counter("store_leases_retaken_total", "Leases of saves that the database had lost.")
	mStoreSkipped   = counter("store_writes_skipped_total", "Results and saves that changed nothing.", "cause")

	mGrants         = counter("grants_total", "Grants given to the store: sent or refused.", "outcome")
	mGrantOffers    = counter("grant_offers_total", "Offers of grants to matches: accepted or declined.", "outcome")
	mGrantOverflows = counter("grant_overflows_total", "Grants refused because too many wait for their player.")
	mGuestsExpired  = counter("guests_expired_total", "Unused guests that this node has deleted.")
	mOnDeleteFailed = counter("on_delete_failures_total", "Runs of Config.OnDelete that failed, and will be repeated.")
	mOnResultFailed = counter("on_result_failures_total", "Runs of Config.OnResult that failed.")
)

func (p putter) store(s *vocab.StoreCounters) {
	if s == nil {
		return
	}
	available := 0.0
	if s.Available {
		available = 1
	}
	p.value(mStoreAvailable, available)
	p.value(mStoreSchema, float64(s.Schema))
	p.value(mStoreSpooled, float64(s.Spooled))
	p.value(mStoreLimit, float64(s.SpoolLimit))
	p.value(mStoreOldest, s.Oldest.Seconds())
	p.value(mStoreWritten, float64(s.Written))
	p.value(mStoreFailed, float64(s.Failed))
	p.value(mStoreBatches, float64(s.FailedBatches))
	p.value(mStoreEntries, float64(s.RefusedEntries))
	p.value(mStoreRefused, float64(s.RefusedSaves))
	p.value(mStoreLost, float64(s.Lost))
	p.value(mStoreRetaken, float64(s.Retaken))
	p.value(mStoreSkipped, float64(s.Repeated), "repeated")
	p.value(mStoreSkipped, float64(s.Deferred), "deferred")
	p.value(mStoreSkipped, float64(s.Taken), "taken")
	p.value(mStoreSkipped, float64(s.Deleted), "deleted")
	labelled(p, mGrants, map[string]uint64{"sent": s.Grants.Sent, "refused": s.Grants.Refused})
	labelled(p, mGrantOffers, map[string]uint64{"accepted": s.Grants.Accepted, "declined": s.Grants.Declined})
	p.value(mGrantOverflows, float64(s.Grants.Overflowed))
	p.value(mGuestsExpired, float64(s.GuestsExpired))
	p.value(mOnDeleteFailed, float64(s.OnDeleteFailed))
	p.value(mOnResultFailed, float64(s.OnResultFailed))
}
