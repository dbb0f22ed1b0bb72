CREATE OR REPLACE VIEW published.campaign_files AS SELECT campaign, customer FROM campaign_files
