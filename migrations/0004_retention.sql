CREATE TABLE `released_texts` (
	`tenant` text NOT NULL,
	`deployment` text NOT NULL,
	`key` text NOT NULL,
	FOREIGN KEY (`tenant`,`deployment`) REFERENCES `deployments`(`tenant`,`id`) ON UPDATE no action ON DELETE cascade
);
--> statement-breakpoint
CREATE TABLE `job_counts` (
	`tenant` text NOT NULL,
	`state` text NOT NULL,
	`jobs` integer NOT NULL
);
--> statement-breakpoint
CREATE INDEX `job_counts_state` ON `job_counts` (`tenant`,`state`);--> statement-breakpoint
ALTER TABLE `deployment_plans` ADD `cached_plan` text;--> statement-breakpoint
ALTER TABLE `deployment_plans` ADD `pruned` integer DEFAULT 0 NOT NULL;--> statement-breakpoint
CREATE INDEX `deployment_plans_state` ON `deployment_plans` (`tenant`,`deployment`,`state`,`created_at`);--> statement-breakpoint
CREATE INDEX `deployment_plans_claim` ON `deployment_plans` (`tenant`,`deployment`,`claim`) WHERE claim IS NOT NULL;--> statement-breakpoint
CREATE INDEX `deployment_plans_executed` ON `deployment_plans` (`tenant`,`deployment`,`changed_at`) WHERE claim IS NOT NULL;--> statement-breakpoint
CREATE INDEX `deployment_plans_snapshot` ON `deployment_plans` (`tenant`,`snapshot`,`pruned`);--> statement-breakpoint
CREATE INDEX `deployment_plans_cached` ON `deployment_plans` (`cached_plan`);--> statement-breakpoint
CREATE INDEX `deployment_plans_expiry` ON `deployment_plans` (`state`,`pruned`,`changed_at`);--> statement-breakpoint
ALTER TABLE `deployment_snapshots` ADD `held` integer DEFAULT 0 NOT NULL;--> statement-breakpoint
CREATE INDEX `deployment_snapshots_digest` ON `deployment_snapshots` (`tenant`,`deployment`,`digest`);--> statement-breakpoint
CREATE INDEX `deployment_snapshots_expiry` ON `deployment_snapshots` (`confirmed_at`) WHERE held = 0;--> statement-breakpoint
ALTER TABLE `jobs` ADD `snapshot_digest` text;--> statement-breakpoint
CREATE INDEX `jobs_state` ON `jobs` (`tenant`,`state`,`created_at`);--> statement-breakpoint
CREATE INDEX `jobs_deployment` ON `jobs` (`tenant`,`deployment`,`created_at`);--> statement-breakpoint
CREATE INDEX `jobs_deployment_state` ON `jobs` (`tenant`,`deployment`,`state`,`created_at`);--> statement-breakpoint
CREATE INDEX `jobs_plan` ON `jobs` (`plan_id`);--> statement-breakpoint
CREATE INDEX `jobs_expiry` ON `jobs` (`ended_at`);--> statement-breakpoint
ALTER TABLE `plans` ADD `held` integer DEFAULT 0 NOT NULL;--> statement-breakpoint
CREATE INDEX `plans_expiry` ON `plans` (`created_at`) WHERE held = 0;--> statement-breakpoint
CREATE INDEX `event_deliveries_listed` ON `event_deliveries` (`tenant`,`subscription`,`created_at`);--> statement-breakpoint
CREATE INDEX `events_expiry` ON `events` (`created_at`);--> statement-breakpoint
CREATE INDEX `idempotency_keys_expiry` ON `idempotency_keys` (`created_at`);--> statement-breakpoint
CREATE INDEX `job_tickets_job` ON `job_tickets` (`tenant`,`job`);--> statement-breakpoint
CREATE INDEX `job_tickets_expiry` ON `job_tickets` (`expires_at`);--> statement-breakpoint
CREATE INDEX `api_keys_expiry` ON `api_keys` (`revoked_at`,`expires_at`);--> statement-breakpoint
CREATE INDEX `audit_entries_expiry` ON `audit_entries` (`created_at`);--> statement-breakpoint
CREATE INDEX `asked_bodies_question` ON `asked_bodies` (`tenant`,`question_digest`);--> statement-breakpoint
CREATE INDEX `webhook_deliveries_expiry` ON `webhook_deliveries` (`created_at`);