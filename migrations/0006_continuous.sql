ALTER TABLE `deployment_plans` ADD `allows_recreate` integer DEFAULT 1 NOT NULL;--> statement-breakpoint
ALTER TABLE `deployments` ADD `approval_policy` text;--> statement-breakpoint
ALTER TABLE `deployments` ADD `bills` text;