CREATE TABLE overtime_annulled (
    match_id text NOT NULL,
    player_hash text NOT NULL,
    annulled bigint NOT NULL
);
CREATE TABLE overtime_applied (
    match_id text NOT NULL,
    round bigint NOT NULL,
    applied bigint NOT NULL
);
CREATE TABLE overtime_audit (
    id text NOT NULL,
    created bigint NOT NULL,
    who text NOT NULL,
    role text NOT NULL,
    address text NOT NULL,
    operation text NOT NULL,
    path text NOT NULL,
    match_id text NOT NULL,
    player text NOT NULL,
    reason text NOT NULL,
    body text NOT NULL,
    status bigint NOT NULL,
    player_hash text NOT NULL
);
CREATE TABLE overtime_bans (
    player text NOT NULL,
    reason text NOT NULL,
    expires bigint NOT NULL
);
CREATE TABLE overtime_board_writes (
    hash text NOT NULL,
    digest bigint NOT NULL,
    applied bigint NOT NULL
);
CREATE TABLE overtime_changes (
    match_id text NOT NULL,
    tick bigint NOT NULL,
    data bytea NOT NULL
);
CREATE TABLE overtime_counters (
    name text NOT NULL,
    value bigint NOT NULL
);
CREATE TABLE overtime_deleted (
    hash text NOT NULL,
    match_id text NOT NULL,
    round bigint NOT NULL,
    deleted bigint NOT NULL
);
CREATE TABLE overtime_deletions (
    id bigint NOT NULL,
    players text NOT NULL,
    deleted bigint NOT NULL,
    due bigint NOT NULL,
    any_node bigint NOT NULL
);
CREATE TABLE overtime_diagnosed (
    match_id text NOT NULL,
    player text NOT NULL,
    joined bigint NOT NULL,
    seen bigint NOT NULL,
    data bytea NOT NULL
);
CREATE TABLE overtime_diagnostics (
    match_id text NOT NULL,
    ended bigint NOT NULL,
    data bytea NOT NULL
);
CREATE TABLE overtime_expiry (
    counts_from bigint NOT NULL
);
CREATE TABLE overtime_failed_rounds (
    match_id text NOT NULL,
    round bigint NOT NULL,
    due bigint NOT NULL,
    report bytea NOT NULL
);
CREATE TABLE overtime_game_ids (
    game text NOT NULL,
    by_guest bigint NOT NULL
);
CREATE TABLE overtime_grants (
    id bigint NOT NULL,
    player text NOT NULL,
    game text NOT NULL,
    kind text DEFAULT ''::text NOT NULL,
    data bytea,
    digest text DEFAULT ''::text NOT NULL,
    refusal_code text DEFAULT ''::text NOT NULL,
    sent bigint NOT NULL,
    settled bigint NOT NULL,
    lease bigint DEFAULT 0 NOT NULL,
    rival bigint DEFAULT 0 NOT NULL,
    note text DEFAULT ''::text NOT NULL,
    game_versions text DEFAULT ''::text NOT NULL,
    backlog bigint DEFAULT 0 NOT NULL,
    refused_epoch bigint DEFAULT 0 NOT NULL,
    declined text DEFAULT ''::text NOT NULL
);
CREATE TABLE overtime_history (
    match_id text NOT NULL,
    revision bigint NOT NULL,
    data bytea NOT NULL
);
CREATE TABLE overtime_last_writes (
    lease bigint NOT NULL,
    match_id text NOT NULL,
    version bigint NOT NULL,
    applied bigint NOT NULL
);
CREATE TABLE overtime_leases (
    player text NOT NULL,
    game text NOT NULL,
    lease bigint NOT NULL,
    match_id text NOT NULL,
    version bigint NOT NULL,
    offered bigint NOT NULL,
    base text NOT NULL,
    deferred bigint DEFAULT 0 NOT NULL,
    data bytea,
    versions text DEFAULT ''::text NOT NULL,
    receipts text DEFAULT ''::text NOT NULL,
    note text DEFAULT ''::text NOT NULL,
    discarded bigint DEFAULT 0 NOT NULL
);
CREATE TABLE overtime_matches (
    id text NOT NULL,
    game text NOT NULL,
    region text NOT NULL,
    prefix text NOT NULL,
    name text NOT NULL,
    version bigint NOT NULL,
    generation bigint NOT NULL,
    term bigint NOT NULL,
    tick bigint NOT NULL,
    status text NOT NULL,
    due bigint NOT NULL,
    summary text NOT NULL,
    state bytea,
    is_base bigint DEFAULT 0 NOT NULL
);
CREATE VIEW overtime_migrations AS
 SELECT ('this database has schema 6 or later, and needs a later release of Overtime than v0.6.0'::text)::bigint AS number;
CREATE TABLE overtime_players (
    id text NOT NULL,
    name text NOT NULL,
    seen bigint NOT NULL,
    moved_to text DEFAULT ''::text NOT NULL,
    private_name bigint DEFAULT 0 NOT NULL,
    move_number bigint DEFAULT 0 NOT NULL,
    known_as text DEFAULT ''::text NOT NULL,
    seatless bigint DEFAULT 0 NOT NULL
);
CREATE TABLE overtime_rating_changes (
    hash text NOT NULL,
    round bigint NOT NULL,
    reason bigint NOT NULL,
    old_rating bigint NOT NULL,
    new_rating bigint NOT NULL,
    applied bigint NOT NULL,
    match_id text DEFAULT ''::text NOT NULL,
    player_hash text DEFAULT ''::text NOT NULL,
    player text DEFAULT ''::text NOT NULL,
    queue text DEFAULT ''::text NOT NULL,
    side bigint DEFAULT 0 NOT NULL,
    change double precision DEFAULT 0 NOT NULL
);
CREATE TABLE overtime_ratings (
    player text NOT NULL,
    queue text NOT NULL,
    mu double precision NOT NULL,
    sigma double precision NOT NULL,
    rounds bigint NOT NULL
);
CREATE TABLE overtime_reports (
    id text NOT NULL,
    match_id text NOT NULL,
    game text NOT NULL,
    created bigint NOT NULL,
    reason text NOT NULL,
    message text NOT NULL,
    player text NOT NULL,
    player_name text NOT NULL,
    player_joined bigint NOT NULL,
    reporter text NOT NULL,
    reporter_name text NOT NULL,
    reporter_joined bigint NOT NULL,
    player_hash text NOT NULL,
    diagnostics bytea NOT NULL,
    closed bigint DEFAULT 0 NOT NULL
);
CREATE TABLE overtime_saves (
    player text NOT NULL,
    game text NOT NULL,
    data bytea,
    match_id text NOT NULL,
    lease bigint NOT NULL,
    version bigint NOT NULL,
    newest bigint DEFAULT 0 NOT NULL,
    prior bigint DEFAULT 0 NOT NULL,
    game_versions text DEFAULT ''::text NOT NULL,
    rival bigint DEFAULT 0 NOT NULL,
    has_defaults bigint DEFAULT 0 NOT NULL,
    note text DEFAULT ''::text NOT NULL
);
CREATE TABLE overtime_schema (
    number bigint NOT NULL,
    confirmed bigint DEFAULT 0 NOT NULL
);
CREATE TABLE overtime_scores (
    player text NOT NULL,
    board text NOT NULL,
    points bigint NOT NULL,
    rounds bigint NOT NULL,
    reached bigint NOT NULL,
    private bigint DEFAULT 0 NOT NULL
);
CREATE TABLE overtime_seats (
    player text NOT NULL,
    match_id text NOT NULL
);
INSERT INTO overtime_audit VALUES ('122638TGANQYM2LENYT7EV54U6KJGKRP0', 946684808120, '', 'admin', '10.0.0.1:40010', 'deletePlayer', '', '', '', '', '', 204, 'e87ba7a0b779d8b797f86d1960450449');
INSERT INTO overtime_audit VALUES ('9889104R4TUAK2IV2YU6UWJPJXF6JW330', 946684818418, '', 'admin', '10.0.0.1:40022', 'deletePlayer', '', '', '', '', '', 204, 'c071cf5f5ed6f884cc70155b6f05f755');
INSERT INTO overtime_audit VALUES ('704956AK2YYSKW5H4HBXAV4DNSWEZZ2N0', 946684822636, '', 'admin', '10.0.0.1:40031', 'banPlayer', '/v1/players/mallory/ban', '', 'mallory', '', '{"reason":"cheating"}', 204, 'c0a497761b175379ed63397cc9805465');
INSERT INTO overtime_audit VALUES ('869988EJ6PXR6EUSZSZEJMGREI6VQXLW0', 946684832671, 'olga', 'moderator', '192.0.2.1:1234', 'createReplayLink', '/v1/matches/mmadrcbggjn2hne5i/replay', 'mmadrcbggjn2hne5i', '', '', '{"viewpoints":["players"]}', 200, '');
INSERT INTO overtime_bans VALUES ('mallory', 'cheating', 0);
INSERT INTO overtime_counters VALUES ('bans', 4040915859052725734);
INSERT INTO overtime_deleted VALUES ('e87ba7a0b779d8b797f86d1960450449', '', 0, 946684808120);
INSERT INTO overtime_deleted VALUES ('c071cf5f5ed6f884cc70155b6f05f755', '', 0, 946684818418);
INSERT INTO overtime_diagnosed VALUES ('mmadrcbggjn2hne5i', 'ada', 946684800200, 946684808500, '\x010000000000000000000206616461000090b3fdac8d3700000000020202020ea01ff060f060f060020200d8810108000000');
INSERT INTO overtime_diagnosed VALUES ('mmadrcbggjn2hne5i', 'bo', 946684802200, 946684808500, '\x010000000000000000000204626f0000b0d2fdac8d370000d0f1fdac8d37000002040210a01f000000020200880e04000000');
INSERT INTO overtime_diagnosed VALUES ('mmadrcbggjn2hne5i', 'cy', 946684804200, 946684808500, '\x01000000000000000000020463790000d0f1fdac8d370000f090feac8d37000002060210a01f000000020200880e02000000');
INSERT INTO overtime_diagnostics VALUES ('mmadrcbggjn2hne5i', 946684808500, '\x020862616c6c84b0fdac8d37e48401020000000002080000000002226e6666346165333966366262343466623800028c80010208');
INSERT INTO overtime_failed_rounds VALUES ('mietcduo6erol66fc', 1, 946684835000, '\x7b226d61746368223a226d6965746364756f3665726f6c36366663222c2267616d65223a2262616c6c222c22726f756e64223a312c22656e646564223a22323030302d30312d30315430303a30303a31395a222c22726573756c74223a224e413d3d222c2273636f726564223a747275652c226c696e6573223a5b7b226964223a22616461222c227465616d223a312c22756e73636f726564223a747275657d2c7b226964223a22626f222c227465616d223a322c22756e73636f726564223a747275657d2c7b226964223a226379222c227465616d223a312c22756e73636f726564223a747275657d2c7b226964223a2272756e6e696e67222c227465616d223a322c226c656674223a747275652c22756e73636f726564223a747275657d5d2c227261746564223a7b7d7d');
INSERT INTO overtime_reports VALUES ('c74083662be45e052091e37fb043c9c6', 'mmadrcbggjn2hne5i', 'ball', 946684822615, 'aim', 'closed', 'bo', '', 946684802200, 'ada', '', 946684800200, '3d099d0f13df9d0bb4427a6ce99d61b9', '\x020862616c6c84b0fdac8d37e48401020000000002080000000002226e6666346165333966366262343466623804000000ac220000d0f1fdac8d37000002040210a01f000000020200880e040000000000008c0300000000020202020ea01ff060f060f060020200d881010800000000', 946684822624);
INSERT INTO overtime_reports VALUES ('4ab559bed960593e1f22e89a9b4c2fb7', 'mmadrcbggjn2hne5i', 'ball', 946684822631, 'aim', 'open', 'ada', '', 946684800200, 'bo', '', 946684802200, 'fdee430d40bd57deeac186cd9790033d', '\x020862616c6c84b0fdac8d37e48401020000000002080000000002226e66663461653339663662623434666238040000008c0300000000020202020ea01ff060f060f060020200d8810108000000000000ac220000d0f1fdac8d37000002040210a01f000000020200880e0400000000', 0);
INSERT INTO overtime_schema VALUES (1, 0);
INSERT INTO overtime_schema VALUES (2, 0);
INSERT INTO overtime_schema VALUES (3, 0);
INSERT INTO overtime_schema VALUES (4, 0);
INSERT INTO overtime_schema VALUES (5, 0);
INSERT INTO overtime_schema VALUES (6, 0);
INSERT INTO overtime_schema VALUES (7, 0);
INSERT INTO overtime_schema VALUES (8, 0);
INSERT INTO overtime_schema VALUES (9, 0);
INSERT INTO overtime_schema VALUES (10, 0);
ALTER TABLE ONLY overtime_annulled
    ADD CONSTRAINT overtime_annulled_pkey PRIMARY KEY (match_id, player_hash);
ALTER TABLE ONLY overtime_applied
    ADD CONSTRAINT overtime_applied_pkey PRIMARY KEY (match_id, round);
ALTER TABLE ONLY overtime_audit
    ADD CONSTRAINT overtime_audit_pkey PRIMARY KEY (id);
ALTER TABLE ONLY overtime_bans
    ADD CONSTRAINT overtime_bans_pkey PRIMARY KEY (player);
ALTER TABLE ONLY overtime_board_writes
    ADD CONSTRAINT overtime_board_writes_pkey PRIMARY KEY (hash);
ALTER TABLE ONLY overtime_changes
    ADD CONSTRAINT overtime_changes_pkey PRIMARY KEY (match_id, tick);
ALTER TABLE ONLY overtime_counters
    ADD CONSTRAINT overtime_counters_pkey PRIMARY KEY (name);
ALTER TABLE ONLY overtime_deleted
    ADD CONSTRAINT overtime_deleted_pkey PRIMARY KEY (hash, match_id);
ALTER TABLE ONLY overtime_deletions
    ADD CONSTRAINT overtime_deletions_pkey PRIMARY KEY (id);
ALTER TABLE ONLY overtime_diagnosed
    ADD CONSTRAINT overtime_diagnosed_pkey PRIMARY KEY (match_id, player);
ALTER TABLE ONLY overtime_diagnostics
    ADD CONSTRAINT overtime_diagnostics_pkey PRIMARY KEY (match_id);
ALTER TABLE ONLY overtime_expiry
    ADD CONSTRAINT overtime_expiry_pkey PRIMARY KEY (counts_from);
ALTER TABLE ONLY overtime_failed_rounds
    ADD CONSTRAINT overtime_failed_rounds_pkey PRIMARY KEY (match_id, round);
ALTER TABLE ONLY overtime_game_ids
    ADD CONSTRAINT overtime_game_ids_pkey PRIMARY KEY (game);
ALTER TABLE ONLY overtime_grants
    ADD CONSTRAINT overtime_grants_pkey PRIMARY KEY (id);
ALTER TABLE ONLY overtime_history
    ADD CONSTRAINT overtime_history_pkey PRIMARY KEY (match_id);
ALTER TABLE ONLY overtime_last_writes
    ADD CONSTRAINT overtime_last_writes_pkey PRIMARY KEY (lease, match_id);
ALTER TABLE ONLY overtime_leases
    ADD CONSTRAINT overtime_leases_pkey PRIMARY KEY (player, game, lease);
ALTER TABLE ONLY overtime_matches
    ADD CONSTRAINT overtime_matches_pkey PRIMARY KEY (id);
ALTER TABLE ONLY overtime_schema
    ADD CONSTRAINT overtime_migrations_pkey PRIMARY KEY (number);
ALTER TABLE ONLY overtime_players
    ADD CONSTRAINT overtime_players_pkey PRIMARY KEY (id);
ALTER TABLE ONLY overtime_rating_changes
    ADD CONSTRAINT overtime_rating_changes_pkey PRIMARY KEY (hash, round);
ALTER TABLE ONLY overtime_ratings
    ADD CONSTRAINT overtime_ratings_pkey PRIMARY KEY (player, queue);
ALTER TABLE ONLY overtime_reports
    ADD CONSTRAINT overtime_reports_pkey PRIMARY KEY (id);
ALTER TABLE ONLY overtime_saves
    ADD CONSTRAINT overtime_saves_pkey PRIMARY KEY (player, game);
ALTER TABLE ONLY overtime_scores
    ADD CONSTRAINT overtime_scores_pkey PRIMARY KEY (player, board);
ALTER TABLE ONLY overtime_seats
    ADD CONSTRAINT overtime_seats_pkey PRIMARY KEY (player, match_id);
CREATE INDEX overtime_applied_time ON overtime_applied USING btree (applied);
CREATE INDEX overtime_audit_match ON overtime_audit USING btree (match_id);
CREATE INDEX overtime_audit_player ON overtime_audit USING btree (player_hash);
CREATE INDEX overtime_audit_time ON overtime_audit USING btree (created, id);
CREATE INDEX overtime_audit_who ON overtime_audit USING btree (who, created, id);
CREATE INDEX overtime_board_writes_time ON overtime_board_writes USING btree (applied);
CREATE INDEX overtime_diagnosed_player ON overtime_diagnosed USING btree (player, seen);
CREATE INDEX overtime_diagnostics_time ON overtime_diagnostics USING btree (ended);
CREATE INDEX overtime_failed_rounds_due ON overtime_failed_rounds USING btree (due);
CREATE INDEX overtime_grants_live ON overtime_grants USING btree (settled) WHERE (kind <> ''::text);
CREATE INDEX overtime_grants_player ON overtime_grants USING btree (player, settled, backlog);
CREATE INDEX overtime_grants_settled ON overtime_grants USING btree (settled);
CREATE INDEX overtime_leases_deferred ON overtime_leases USING btree (player, game) WHERE (deferred > 0);
CREATE INDEX overtime_matches_due ON overtime_matches USING btree (due) WHERE (due > 0);
CREATE UNIQUE INDEX overtime_matches_name ON overtime_matches USING btree (game, name) WHERE (name <> ''::text);
CREATE INDEX overtime_matches_prefix ON overtime_matches USING btree (prefix) WHERE (prefix <> ''::text);
CREATE INDEX overtime_matches_turns ON overtime_matches USING btree (id) WHERE ((name = ''::text) AND (status = 'sleeping'::text));
CREATE INDEX overtime_matches_version ON overtime_matches USING btree (game, version, id) WHERE (status = 'sleeping'::text);
CREATE INDEX overtime_players_moved ON overtime_players USING btree (moved_to) WHERE (moved_to <> ''::text);
CREATE INDEX overtime_players_name ON overtime_players USING btree (name);
CREATE INDEX overtime_rating_changes_match ON overtime_rating_changes USING btree (match_id);
CREATE INDEX overtime_rating_changes_player ON overtime_rating_changes USING btree (player_hash);
CREATE INDEX overtime_rating_changes_time ON overtime_rating_changes USING btree (applied);
CREATE INDEX overtime_reports_match ON overtime_reports USING btree (match_id);
CREATE INDEX overtime_reports_open ON overtime_reports USING btree (created, id) WHERE (closed = 0);
CREATE INDEX overtime_reports_player ON overtime_reports USING btree (player_hash);
CREATE INDEX overtime_reports_reporter ON overtime_reports USING btree (reporter);
CREATE INDEX overtime_reports_time ON overtime_reports USING btree (created, id);
CREATE INDEX overtime_scores_rank ON overtime_scores USING btree (board, points DESC, reached, player);
CREATE INDEX overtime_seats_match ON overtime_seats USING btree (match_id);
