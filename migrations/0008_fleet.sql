ALTER TABLE `deployment_snapshots` ADD `cluster_id` text;--> statement-breakpoint
ALTER TABLE `deployment_texts` ADD `plain_length` integer;--> statement-breakpoint
ALTER TABLE `deployments` ADD `cluster_id` text;--> statement-breakpoint
ALTER TABLE `deployments` ADD `reported_saving` text;--> statement-breakpoint
ALTER TABLE `subscriptions` ADD `deployments` text;--> statement-breakpoint
ALTER TABLE `job_texts` ADD `plain_length` integer;--> statement-breakpoint
ALTER TABLE `jobs` ADD `name` text;--> statement-breakpoint
ALTER TABLE `jobs` ADD `labels` text;--> statement-breakpoint
ALTER TABLE `jobs` ADD `time_limit_ms` integer;--> statement-breakpoint
ALTER TABLE `jobs` ADD `owner` text;--> statement-breakpoint
ALTER TABLE `api_keys` ADD `deployments` text;--> statement-breakpoint
ALTER TABLE `api_keys` ADD `actor` text;--> statement-breakpoint
ALTER TABLE `plan_chunks` ADD `plain_length` integer;